/** Looks are counted, not time: a process that stood still has not read what came meanwhile. */
const lookMs = 250
/** After so many without a byte the other end is asked for a sign of life, and after so many nobody waits for it any more. */
const askAfter = 2
const silentAfter = 8

export interface LineSilenceOptions {
  /** Changes with every byte that arrives: on a narrow line a whole frame can take many seconds. */
  received: () => number
  ping: () => void
}

/**
 * Tells those who wait for the core that nothing comes from there, long before the link counts as down. The link stays: one that only lost some
 * packets goes on, with the files that cross it.
 */
export class LinkSilence {
  readonly #o: LineSilenceOptions
  readonly #waiting = new Set<() => void>()
  #timer: NodeJS.Timeout | null = null
  #received = 0
  #quietLooks = 0

  constructor(options: LineSilenceOptions) {
    this.#o = options
  }

  /** Those who wait are told once, in the order in which they came. @returns ends the wait */
  wait(onSilence: () => void): () => void {
    this.#waiting.add(onSilence)
    this.#timer ??= setTimeout(() => this.#look(), lookMs)
    return () => this.#waiting.delete(onSilence)
  }

  #look(): void {
    this.#timer = null
    if (this.#waiting.size === 0) return
    const received = this.#o.received()
    this.#quietLooks = received === this.#received ? this.#quietLooks + 1 : 0
    this.#received = received
    if (this.#quietLooks === askAfter) this.#o.ping()
    if (this.#quietLooks < silentAfter) {
      this.#timer = setTimeout(() => this.#look(), lookMs)
      return
    }
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    for (const onSilence of waiting) onSilence()
  }
}
