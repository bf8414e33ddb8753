import { createHash } from 'node:crypto'
import type { Part } from '../../data/part.ts'
import { type CoreHealth, CoreProbe } from '../../edge/link/core-probe.ts'
import { Job } from '../../platform/jobs/job.ts'
import { within } from '../../platform/within.ts'

const everyMs = 1000
const timeoutMs = 3000
/** A node is abandoned if it has not been writable for this many rounds, which outlast an election, ... */
const graceRounds = 5
/** ... and another node was better in this many checks in a row, because nodes do not recover at the same moment. */
const worseChecks = 2

const ranks: Record<CoreHealth['state'], number> = { writable: 2, 'read-only': 1, down: 0 }

export interface ReadyNodesOptions {
  /** Addresses of the core nodes, `https://host:port`. */
  urls: () => readonly string[]
  /** PEM of the CAs that have signed their certificates. */
  authorities: () => string
  /** Called after each check of a node whose connections should move to a better one. */
  onAbandoned?: (url: string) => void
  /** Called after each check. */
  onChecked?: () => void
}

interface Known {
  health: CoreHealth
  /** The round in which the latest answered check began. */
  round: number
  writableRound: number
  worseChecks: number
}

/** Tracks which core nodes can write, for a relay or gateway. */
export class ReadyNodes implements Part {
  readonly name = 'ready-nodes'
  readonly jobs = [
    new Job({ name: 'core-readiness', everyMs, runsAtStart: true, run: () => this.#checkAll() }),
  ]
  readonly #o: ReadyNodesOptions
  readonly #probe: CoreProbe
  readonly #known = new Map<string, Known>()
  #round = 0
  #isStopped = false

  constructor(options: ReadyNodesOptions) {
    this.#o = options
    this.#probe = new CoreProbe(options.authorities, timeoutMs)
  }

  stop(): void {
    this.#isStopped = true
    this.#probe.close()
  }

  /** A connection to the node has just failed. */
  missed(url: string): void {
    const known = this.#known.get(url)
    if (known) known.health = { state: 'down' }
  }

  /** Why a node that serves cannot write; null: it can, or it does not serve. */
  readOnlyReason(url: string): string | null {
    const health = this.#known.get(url)?.health
    return health?.state === 'read-only' ? health.reason : null
  }

  /**
   * All nodes: the writable ones, then the read-only ones, then the rest. Each client has its own order (rendezvous hashing), which is
   * stable when a node leaves or joins: clients are spread, and each stays with the node that has the beginning of its uploads.
   */
  orderFor(client: string): string[] {
    const hash = (url: string) => createHash('sha256').update(`${client} ${url}`).digest().readUInt32BE()
    return this.#o
      .urls()
      .map((url) => ({ url, rank: this.#rankOf(url), hash: hash(url) }))
      .sort((a, b) => b.rank - a.rank || (a.rank === ranks.down ? 0 : a.hash - b.hash))
      .map(({ url }) => url)
  }

  #rankOf(url: string): number {
    return ranks[this.#known.get(url)?.health.state ?? 'down']
  }

  async #checkAll(): Promise<void> {
    const round = ++this.#round
    const urls = this.#o.urls()
    for (const url of this.#known.keys()) if (!urls.includes(url)) this.#known.delete(url)
    // A node that times out must not delay the next check of the others.
    await within(everyMs / 4, Promise.all(urls.map((url) => this.#check(url, round))))
  }

  async #check(url: string, round: number): Promise<void> {
    const health = await this.#probe.ask(url)
    const before = this.#known.get(url)
    if (health === null || this.#isStopped || (before?.round ?? 0) > round) return
    const isWorse = this.#o.urls().some((other) => other !== url && this.#rankOf(other) > ranks[health.state])
    const known: Known = {
      health,
      round,
      writableRound: health.state === 'writable' ? this.#round : (before?.writableRound ?? 0),
      worseChecks: isWorse ? (before?.worseChecks ?? 0) + 1 : 0,
    }
    this.#known.set(url, known)
    if (known.worseChecks >= worseChecks && this.#round - known.writableRound >= graceRounds)
      this.#o.onAbandoned?.(url)
    this.#o.onChecked?.()
  }
}
