/**
 * A browser answers WebSocket pings for a frozen page too, so the page itself must say that it can sound:
 * 1 the node sends `probe` after `ready`, after an alarm, and whenever the page has been quiet · 2 the page answers with `sound`, and also reports each change.
 * The node asks, because a browser delays the timers of a hidden tab but not its message events.
 */
import type { Attendance } from '../services/devices/presence/attendance.ts'

export const probeTiming = {
  /** Longer than the interval of a hidden tab's pings, so that a healthy idle page is never probed. */
  quietMs: 20_000,
  answerMs: 10_000,
} as const

const reasons = { ready: undefined, blocked: 'sound-blocked', frozen: 'not-responding' } as const

/** The state of one connection. Times are monotonic. */
export class SoundProbe {
  silent: Attendance['silent'] = 'not-responding'
  readonly #ask: () => void
  /** The time of the latest frame or probe. */
  #quietSince = 0
  #isAnswerDue = false
  #onReady: (() => void) | undefined

  constructor(ask: () => void) {
    this.#ask = ask
  }

  ask(now: number): void {
    this.#quietSince = now
    this.#isAnswerDue = true
    this.#ask()
  }

  /** Calls back if the page's answer says that it can sound. @returns false while an answer is due, which would prove nothing new */
  confirm(now: number, onReady: () => void): boolean {
    if (this.#isAnswerDue) return false
    this.#onReady = onReady
    this.ask(now)
    return true
  }

  /** Any frame shows that the page is running. */
  heard(now: number): void {
    this.#quietSince = now
  }

  /** @returns whether `silent` has changed */
  answered(state: keyof typeof reasons): boolean {
    this.#isAnswerDue = false
    if (state === 'ready') this.#onReady?.()
    this.#onReady = undefined
    return this.#set(reasons[state])
  }

  /** Call once a second. An unanswered probe is not repeated, because a page reads it when it resumes. @returns whether `silent` has changed */
  check(now: number): boolean {
    const quietMs = now - this.#quietSince
    if (this.#isAnswerDue) return quietMs > probeTiming.answerMs && this.#set('not-responding')
    if (quietMs > probeTiming.quietMs) this.ask(now)
    return false
  }

  #set(silent: Attendance['silent']): boolean {
    const hasChanged = silent !== this.silent
    this.silent = silent
    return hasChanged
  }
}
