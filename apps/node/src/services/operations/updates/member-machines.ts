import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import type { Authority } from '../../../data/authority.ts'
import { machineStateSchema } from './rollout-member.ts'
import type { AskedMember, MemberFacts } from './rollout-preflight.ts'

/** A member that does not answer in this time is not asked to take part. */
const askMs = 5_000

/** The machines of a cluster's members, as one of them sees them. */
export class MemberMachines {
  readonly #core: Authority
  readonly #cluster: ClusterNode

  constructor(core: Authority, cluster: ClusterNode) {
    this.#core = core
    this.#cluster = cluster
  }

  /** Asks a member, this one included. @throws HoldfastError `not-found`, and what the call throws */
  readonly call = async (to: string, op: string, payload: unknown, timeoutMs: number): Promise<unknown> => {
    const cluster = this.#cluster
    if (to === cluster.nodeId)
      return await cluster.calls[op]?.(payload, { nodeId: to, name: this.#core.folder.identity.nodeName })
    const peer = cluster.peers().find(({ nodeId }) => nodeId === to)
    if (peer === undefined) throw new HoldfastError('not-found', 'The address of this node is not known.')
    using client = cluster.clientOf(peer)
    return await client.call(op, payload, { timeoutMs })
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
        const answer = await this.call(id, 'update.machine', {}, askMs).catch(() => null)
        return { ...facts, machine: machineStateSchema.safeParse(answer).data ?? null }
      }),
    )
  }
}
