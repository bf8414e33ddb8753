import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import { quorumJob } from '../../../cluster/quorum-job.ts'
import type { Config } from '../../../config/config.ts'
import type { Part } from '../../../data/part.ts'
import { systemActor } from '../../../state/commands.ts'
import type { MemberCluster } from '../membership/member-cluster.ts'

/**
 * Moves a member to its `clusterAddress` once its recorded IP address is gone, as a pod's is after a restart.
 * The move restarts the node, so it takes no traffic beforehand, and a rollout waits for it.
 */
export function addressRepair(
  { clusterAddress }: Pick<Config, 'clusterAddress'>,
  cluster: ClusterNode,
  service: Pick<MemberCluster, 'moveTo'>,
): Part | false {
  if (clusterAddress === null || clusterAddress === cluster.address) return false
  const isMoving = (): boolean => cluster.log.writable && cluster.ownAddress.lost !== null
  const run = async (): Promise<void> => {
    if (isMoving()) await service.moveTo(clusterAddress, systemActor)
  }
  return {
    name: 'address-repair',
    jobs: [quorumJob(cluster.log, { name: 'member-address', everyMs: 5000, run })],
    status: () => ({ noTraffic: isMoving() ? 'the node is about to restart with a new address' : null }),
  }
}
