import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import { quorumJob } from '../../../cluster/quorum-job.ts'
import type { Config } from '../../../config/config.ts'
import type { Part } from '../../../data/part.ts'
import { systemActor } from '../../../state/commands.ts'
import type { MemberCluster } from '../membership/member-cluster.ts'

/** Moves a member to its `clusterAddress` once its recorded IP address is gone, as a pod's is after a restart. */
export function addressRepair(
  { clusterAddress }: Pick<Config, 'clusterAddress'>,
  cluster: ClusterNode,
  service: Pick<MemberCluster, 'moveTo'>,
): Part | false {
  if (clusterAddress === null || clusterAddress === cluster.address) return false
  const run = async (): Promise<void> => {
    if (cluster.log.writable && cluster.ownAddress.lost !== null)
      await service.moveTo(clusterAddress, systemActor)
  }
  return {
    name: 'address-repair',
    jobs: [quorumJob(cluster.log, { name: 'member-address', everyMs: 5000, run })],
  }
}
