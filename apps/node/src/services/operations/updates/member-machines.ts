import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import type { Authority } from '../../../data/authority.ts'
import { machineCall } from './rollout-member.ts'
import type { AskedMember, MemberFacts } from './rollout-preflight.ts'

/** The machines of a cluster's members, as one of them sees them. */
export class MemberMachines {
  readonly #core: Authority
  readonly #cluster: ClusterNode

  constructor(core: Authority, cluster: ClusterNode) {
    this.#core = core
    this.#cluster = cluster
  }

  /** What is heard of the other members. */
  others(): { id: string; facts: MemberFacts }[] {
    const { log, etcdMembers, nodeId, attendance } = this.#cluster
    const others = [...this.#core.directory.nodes.values()].filter(({ id }) => id !== nodeId)
    return others.map(({ id, name }) => {
      const report = log.reports.of(id)
      const facts = {
        name,
        isThere: attendance.isThere(id),
        isOnline: report?.state === 'online',
        lag: log.index - (report?.index ?? 0),
        votes: etcdMembers.some((member) => member.name === id && !member.learner),
      }
      return { id, facts }
    })
  }

  /** The same, with what their machines say. */
  async ask(): Promise<AskedMember[]> {
    return await Promise.all(
      this.others().map(async ({ id, facts }) => {
        return { ...facts, machine: await this.#core.nodeCalls.call(machineCall, id, {}).catch(() => null) }
      }),
    )
  }
}
