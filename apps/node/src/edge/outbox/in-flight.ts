/** Less than clients wait before they look for another node. */
export const patienceMs = 6000

/** The entries of one channel that are under way. */
interface InChannel {
  entries: number
  /** What is to go into the outbox after these. */
  behind: (() => void)[]
}

/**
 * Entries on their way to the core whose senders have no answer yet. When the core is silent, or answers everything but them, they go into the outbox:
 * all at once and in their order, since later ones follow them there.
 */
export class InFlight {
  readonly #all = new Set<() => void>()
  readonly #channels = new Map<number, InChannel>()
  readonly #whenSilent: (onSilence: () => void) => () => void

  constructor(whenSilent: (onSilence: () => void) => () => void) {
    this.#whenSilent = whenSilent
  }

  /** @param giveUp has to end the wait. @returns ends the wait; call it once, when the entry is answered or in the outbox */
  add(giveUp: () => void, channelNo: number): () => void {
    const timer = setTimeout(() => this.giveUp(), patienceMs)
    const endSilence = this.#whenSilent(() => this.giveUp())
    this.#all.add(giveUp)
    const channel = this.#channels.get(channelNo) ?? { entries: 0, behind: [] }
    this.#channels.set(channelNo, channel)
    channel.entries += 1
    return () => {
      clearTimeout(timer)
      endSilence()
      this.#all.delete(giveUp)
      channel.entries -= 1
      if (channel.entries > 0) return
      this.#channels.delete(channelNo)
      for (const keep of channel.behind) keep()
    }
  }

  /** Whether an entry waits for those that a channel has under way. */
  holds(channelNo: number): boolean {
    return (this.#channels.get(channelNo)?.behind.length ?? 0) > 0
  }

  /** Calls `keep` when the channel has nothing under way, which may yet go into the outbox and has to stand first there. */
  behind(channelNo: number, keep: () => void): void {
    const channel = this.#channels.get(channelNo)
    if (channel === undefined) keep()
    else channel.behind.push(keep)
  }

  giveUp(): void {
    for (const giveUp of [...this.#all]) giveUp()
  }
}
