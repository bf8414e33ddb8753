import { percentile } from '../driver/meter.ts'
import { BenchError } from '../lib/bench-error.ts'

export interface Latency {
  name: string
  count: number
  p50Ms: number
  p99Ms: number
  maxMs: number
}

interface Expectation {
  missing: Set<object>
  lastAt: number
  resolve(lastAt: number): void
}

/** The run's outstanding deliveries, its figures and its first failure. */
export class Ledger {
  /** By client ID. `seq` is 0 until the node first names it. */
  readonly messages = new Map<string, { channelNo: number; body: string; seq: number }>()
  readonly traffic = new Map<string, { count: number; bytes: number }>()
  /** Earlier actions belong to the warm-up. */
  measuredFrom = Number.POSITIVE_INFINITY
  readonly #failure = Promise.withResolvers<never>()
  readonly #expected = new Map<string, Expectation>()
  readonly #times = new Map<string, number[]>()
  #running = 0

  constructor() {
    this.#failure.promise.catch(() => {})
  }

  readonly fail = (error: unknown): void => this.#failure.reject(error)

  /** Waits for `work`, unless the run fails first. */
  guard<Result>(work: Promise<Result>): Promise<Result> {
    return Promise.race([this.#failure.promise, work])
  }

  /** An action that nothing waits for, but that must succeed before the run ends. */
  track(action: Promise<unknown>): void {
    this.#running++
    action.then(() => this.#running--, this.fail)
  }

  /** Resolves when all receivers have reported `key`, with the time of the last timed arrival. */
  expect(key: string, receivers: readonly object[]): Promise<number> {
    return new Promise((resolve) =>
      this.#expected.set(key, { missing: new Set(receivers), lastAt: performance.now(), resolve }),
    )
  }

  arrived(key: string, receiver: object, isTimed = true): void {
    const expectation = this.#expected.get(key)
    if (!expectation?.missing.delete(receiver)) return
    if (isTimed) expectation.lastAt = performance.now()
    if (expectation.missing.size > 0) return
    this.#expected.delete(key)
    expectation.resolve(expectation.lastAt)
  }

  /** Every acknowledgement and delivery of a message must have the same position, and the text that was sent. */
  check({ id, seq, body }: { id: string; seq: number; body?: string }): void {
    const message = this.messages.get(id)
    if (message === undefined) return
    message.seq ||= seq
    if (seq !== message.seq) throw new BenchError(`message ${id} is entry ${message.seq} and entry ${seq}`)
    if (body !== undefined && body !== message.body)
      throw new BenchError(`message ${id} arrived with another text`)
  }

  outstanding(): string | false {
    for (const [key, { missing }] of this.#expected) return `${missing.size} receivers lack ${key}`
    return this.#running > 0 && `${this.#running} actions have not finished`
  }

  time(name: string, dueAt: number, doneAt = performance.now()): void {
    if (dueAt < this.measuredFrom) return
    if (!this.#times.has(name)) this.#times.set(name, [])
    this.#times.get(name)!.push(doneAt - dueAt)
  }

  count(name: string, bytes: number): void {
    const total = this.traffic.get(name)
    if (total === undefined) this.traffic.set(name, { count: 1, bytes })
    else {
      total.count++
      total.bytes += bytes
    }
  }

  latencies(): Latency[] {
    return [...this.#times.keys()].sort().map((name) => {
      const sorted = Float64Array.from(this.#times.get(name)!).sort()
      return {
        name,
        count: sorted.length,
        p50Ms: percentile(sorted, 50),
        p99Ms: percentile(sorted, 99),
        maxMs: percentile(sorted, 100),
      }
    })
  }
}
