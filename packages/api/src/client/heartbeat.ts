import type { Timing } from './bounds.ts'

/** A look that comes this late was held up by this program: what the node sent meanwhile is not read yet. */
const heldUpMs = 250
/** So long later it is read. */
const readMs = 50

/** Calls `run` after `ms`. @returns the function that cancels it */
export type SetTimer = (run: () => void, ms: number) => () => void

const platformTimer: SetTimer = (run, ms) => {
  const timer = setTimeout(run, ms)
  return () => clearTimeout(timer)
}

export interface HeartbeatOptions {
  timing: Timing
  setTimer?: SetTimer | undefined
  /** Whether other nodes are known. */
  hasOthers?(): boolean
  /** No reply came within `answerMs` on a socket that may be receiving a large message. Called once per ping. */
  onOverdue?(): void
  /** Replaces the idle time of `timing` while it returns a number. */
  idleMs?: (() => number | undefined) | undefined
  /** Whether the node owes an answer. */
  isOwed(): boolean
  /** Bytes received so far; undefined when the socket tells of whole messages only. */
  bytes(): number | undefined
  ask(): void
  /** Called while an answer is owed, at most every `askMs`. */
  onOwed(): void
  /** Nothing came after the question; `silentMs` since the last sign of life. */
  onSilent(silentMs: number): void
}

/**
 * Finds out that a node is gone although its connection was never closed: a cut line drops packets and says nothing. One
 * timer for the next moment that matters; what is heard only notes the time.
 */
export class Heartbeat {
  readonly #o: HeartbeatOptions
  #cancelTimer = () => {}
  #isOverdue = false
  #dueAt = 0
  #heardAt = performance.now()
  #askedAt: number | null = null
  #bytes: number | undefined
  /** Until then the node reads nothing, and has said so. */
  #excusedUntil = 0
  #isStopped = false

  constructor(options: HeartbeatOptions) {
    this.#o = options
    this.#bytes = options.bytes()
    this.#lookIn(this.#idleMs)
  }

  heard(): void {
    this.#heardAt = Math.max(performance.now(), this.#excusedUntil)
    this.#askedAt = null
  }

  /** The node said that it reads nothing for so long: it is there, and its silence means nothing. */
  excuse(ms: number): void {
    this.#excusedUntil = performance.now() + ms
    this.heard()
  }

  /** Something was written that the node has to answer. */
  sent(): void {
    const { askMs } = this.#o.timing
    if (this.#askedAt !== null || this.#dueAt <= performance.now() + askMs) return
    // After an idle time the node is asked soon after the first frame, not at the end of the long interval.
    this.#lookIn(askMs)
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelTimer()
  }

  get #idleMs(): number {
    const { idleMs, clusterIdleMs = idleMs } = this.#o.timing
    return this.#o.idleMs?.() ?? (this.#o.hasOthers?.() ? clusterIdleMs : idleMs)
  }

  #look(): void {
    const now = performance.now()
    const bytes = this.#o.bytes()
    if (bytes !== this.#bytes) this.heard()
    this.#bytes = bytes
    const { timing } = this.#o
    const lateMs = now - this.#dueAt
    if (lateMs > heldUpMs) {
      // The time is taken off the node's silence. It is no sign of life: on a busy machine there would be no end of them.
      this.#heardAt += lateMs
      if (this.#askedAt !== null) this.#askedAt += lateMs
      this.#lookIn(readMs)
      return
    }
    const answerMs = bytes === undefined ? timing.blindAnswerMs : timing.answerMs
    if (this.#askedAt !== null) {
      const leftMs = this.#askedAt + answerMs - now
      const overdueInMs = this.#askedAt + timing.answerMs - now
      if (leftMs <= 0) this.#o.onSilent(now - this.#heardAt)
      else if (overdueInMs > 0) this.#lookIn(Math.min(leftMs, overdueInMs))
      else {
        // The reply may still come, and the next ping is then due before the timeout.
        this.#lookIn(Math.min(leftMs, timing.askMs))
        if (!this.#isOverdue) this.#o.onOverdue?.()
        this.#isOverdue = true
      }
      return
    }
    const isOwed = this.#o.isOwed()
    if (isOwed) this.#o.onOwed()
    if (this.#isStopped) return
    const leftMs = this.#heardAt + (isOwed ? timing.askMs : this.#idleMs) - now
    if (leftMs > 0) {
      this.#lookIn(leftMs)
      return
    }
    this.#askedAt = now
    this.#isOverdue = false
    this.#o.ask()
    this.#lookIn(Math.min(answerMs, timing.answerMs))
  }

  #lookIn(ms: number): void {
    this.#cancelTimer()
    // Timers of Node may fire a millisecond early.
    this.#dueAt = performance.now() + ms
    this.#cancelTimer = (this.#o.setTimer ?? platformTimer)(() => this.#look(), Math.ceil(ms))
  }
}
