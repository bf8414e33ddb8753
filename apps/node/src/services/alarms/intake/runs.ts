import type { Clock } from '../../../platform/clock.ts'
import type { SpooledAlarm } from './alarm.ts'

export const runLimits = {
  /** An identical alarm after this much silence is a new occurrence. */
  silenceMs: 5 * 60_000,
  /** Devices, topics and conditions that are remembered. */
  scopes: 20_000,
} as const

/** Tells a repeat from a fault that returns. Unlike the message history, it also sees input that is never posted. */
export class Runs {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #latest = new Map<string, { content: string; atMs: number }>()

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  /** Records the latest input of a device, topic or condition. */
  observe(scope: string, content: string): SpooledAlarm['run'] {
    const previous = this.#latest.get(scope)
    const atMs = this.#clock.monotonic()
    this.#latest.delete(scope)
    this.#latest.set(scope, { content, atMs })
    if (this.#latest.size > runLimits.scopes) this.#latest.delete(this.#latest.keys().next().value ?? '')
    if (previous === undefined) return 'unknown'
    return previous.content === content && atMs - previous.atMs < runLimits.silenceMs ? 'continues' : 'begins'
  }
}
