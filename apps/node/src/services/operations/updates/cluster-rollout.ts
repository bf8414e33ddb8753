import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import { Members } from '../../../cluster/membership/members.ts'
import type { Authority } from '../../../data/authority.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { isUnderWay } from '../../../state/rollout.ts'
import type { MachineUpdates } from './machine-updates.ts'
import type { MemberMachines } from './member-machines.ts'
import { RolloutLeader } from './rollout-leader.ts'
import { RolloutMember } from './rollout-member.ts'
import { whyNotSpare } from './rollout-preflight.ts'

const tidyEveryMs = 10_000

/** A member's part in updating the whole cluster: it installs the update when asked, and asks the others when it leads. */
export class ClusterRollout implements Part {
  readonly name = 'rollout'
  readonly #member: RolloutMember
  readonly jobs: readonly Job[]

  constructor(options: {
    core: Authority
    cluster: ClusterNode
    machines: MemberMachines
    updates: MachineUpdates
  }) {
    const { core, cluster, machines, updates } = options
    const { folder, proposer, logger, directory, clock, nodeCalls } = core
    const { paths, store } = updates
    this.#member = new RolloutMember({ paths, store, nodeCalls, isOpen: () => updates.closed === null })
    const members = new Members(core, cluster)
    const leader = new RolloutLeader({
      nodeId: folder.identity.nodeId,
      directory,
      proposer,
      leads: () => cluster.log.leads,
      handOver: () => members.handOver(),
      nodeCalls,
      whyNotSpare: (node, allowPause) =>
        whyNotSpare(
          machines.others().map(({ facts }) => facts),
          cluster.voterCount ?? { voters: 0, healthy: 0 },
          { name: directory.nodes.get(node)?.name ?? node, allowPause },
        ),
      monotonic: () => clock.monotonic(),
      logger,
    })
    const tidy = () => this.#member.tidy(isUnderWay(directory.settings.get('rollout')))
    this.jobs = [...leader.jobs, new Job({ name: 'update-cleanup', everyMs: tidyEveryMs, run: tidy })]
  }

  stop(): void {
    this.#member.stop()
  }
}
