import { inEnglish } from '@holdfast/api/contract/node-text'
import type { Authority } from '../../data/authority.ts'
import type { KnownPeer } from '../../data/membership.ts'
import type { EtcdMember } from '../../log/etcd/etcd-client.ts'
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import type { Logger } from '../../platform/logger.ts'
import { differing, majorityOf, oddOneOut, stances } from './divergence.ts'
import { rememberDivergence } from './divergence-note.ts'

/** How many ticks to wait for nodes that have not reported their state, before a divergence is reported as undecided. */
const stanceTicks = 5

/** Compares the states of the members, once a second. */
export class DivergenceWatch {
  readonly #log: EtcdLog
  readonly #logger: Logger
  readonly #onOdd: (index: number) => void
  /** The last difference of states that was logged. */
  #differs: string | null = null
  #undecidedTicks = 0

  /** @param onOdd called when this node is the one that has diverged, with the index of the entry */
  constructor(log: EtcdLog, logger: Logger, onOdd: (index: number) => void) {
    this.#log = log
    this.#logger = logger
    this.#onOdd = onOdd
  }

  look(core: Authority, peers: readonly KnownPeer[], members: readonly EtcdMember[]): void {
    const voters = members.filter((member) => !member.learner).length
    // A node that has just started does not know the number of voters yet. With 0, any single peer would count as a majority.
    if (voters === 0) return
    const { chains, reports } = this.#log
    const sample = oddOneOut(chains.disagreements(), voters)
    if (sample !== null && this.#log.ownState === 'online') {
      this.#logger.error({ index: sample[0] }, "this node's state has diverged from the other nodes")
      this.#log.ownState = 'diverged'
      rememberDivergence(core, sample[0])
      this.#onOdd(sample[0])
      return
    }
    const odd = [...chains.disagreements().keys()]
      .map((id) => core.directory.nodes.get(id)?.name)
      .filter((name) => name !== undefined)
    const others = peers.map(({ nodeId }) => ({ nodeId, alive: reports.alive(nodeId) }))
    const { alike, open } = stances(chains, others)
    this.#undecidedTicks = odd.length > 0 && alike < majorityOf(voters) ? this.#undecidedTicks + 1 : 0
    if (this.#undecidedTicks > 0 && open > 0 && this.#undecidedTicks < stanceTicks) return
    const told = odd.length === 0 ? null : differing(odd, alike, voters)
    const english = told && inEnglish(told)
    if (english !== null && english !== this.#differs) this.#logger.error({ nodes: odd }, english)
    this.#differs = english
    if (told === null) core.alerts.clear('chain')
    else core.alerts.raise('alert', 'chain', told)
  }
}
