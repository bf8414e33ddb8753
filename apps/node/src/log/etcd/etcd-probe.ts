import type { EtcdClient, EtcdStatus } from './etcd-client.ts'

/** Pauses between two looks, ms: when all is well, and when a lost leader, or the next one, is to be noticed soon. */
export const calmProbeMs = 500
const hastyProbeMs = 100

const keptAnswers = 20
const minTimeoutMs = 1000

export interface EtcdProbeOptions {
  client: Pick<EtcdClient, 'status'>
  /** The Raft election timeout. A member that Raft still waits for must not count itself as disconnected. */
  electionMs: number
  /** The total time for which this thread has been busy. */
  busyMs: () => number
  /** Whether all is well. */
  isCalm: () => boolean
  /** Told after each look. */
  onLook: () => void
  /** Told when another term has a leader than before. */
  onNewLeader: () => void
}

/** Polls the status of this node's etcd. */
export class EtcdProbe {
  /** Its newest status; null while it does not answer. */
  latest: EtcdStatus | null = null
  /** The newest entry of Raft that it has ever told to have applied. */
  appliedIndex = 0
  private readonly o: EtcdProbeOptions
  /** The newest term of which a leader is known. */
  private ledTerm = 0
  /** Times of its newest answers, ms; a silent one counts for as long as it was waited for. */
  private readonly times: number[] = []
  private timer: NodeJS.Timeout | null = null
  private stopped = false

  constructor(options: EtcdProbeOptions) {
    this.o = options
  }

  get leads(): boolean {
    return this.latest !== null && this.latest.leader === this.latest.memberId
  }

  /** Mean time of its newest answers, ms; null: none yet. */
  get answerMs(): number | null {
    return this.times.length === 0 ? null : this.times.reduce((sum, ms) => sum + ms, 0) / this.times.length
  }

  start(): void {
    const pauseMs = this.o.isCalm() ? calmProbeMs : hastyProbeMs
    this.timer = setTimeout(() => void this.look().finally(() => this.stopped || this.start()), pauseMs)
  }

  stop(): void {
    this.stopped = true
    if (this.timer) clearTimeout(this.timer)
  }

  async look(): Promise<void> {
    const askedAt = performance.now()
    const latest = await this.status()
    this.times.push(performance.now() - askedAt)
    if (this.times.length > keptAnswers) this.times.shift()
    if (this.stopped) return
    this.latest = latest
    this.appliedIndex = Math.max(this.appliedIndex, latest?.appliedIndex ?? 0)
    if (latest?.leader && latest.term !== this.ledTerm) {
      const isFirst = this.ledTerm === 0
      this.ledTerm = latest.term
      if (!isFirst) this.o.onNewLeader()
    }
    this.o.onLook()
  }

  /** A busy thread may miss an answer that came in time. It asks once more, or a load peak would make the node read-only. */
  private async status(): Promise<EtcdStatus | null> {
    const timeoutMs = Math.max(minTimeoutMs, this.o.electionMs)
    const ask = () => this.o.client.status(timeoutMs).catch(() => null)
    const before = this.o.busyMs()
    const status = await ask()
    return status === null && !this.stopped && this.o.busyMs() - before > timeoutMs / 2 ? ask() : status
  }
}
