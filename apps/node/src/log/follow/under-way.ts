/** Less than clients wait before they look for another node. */
export const patienceMs = 6000

/**
 * Entries on their way home whose senders have no answer yet. When home is silent, or answers everything but them, they go into the outbox:
 * all at once and in their order, since later ones follow them there.
 */
export class UnderWay {
  readonly #all = new Set<() => void>()
  readonly #whenSilent: (onSilence: () => void) => () => void

  constructor(whenSilent: (onSilence: () => void) => () => void) {
    this.#whenSilent = whenSilent
  }

  /** @param giveUp has to end the wait. @returns ends the wait */
  add(giveUp: () => void): () => void {
    const timer = setTimeout(() => this.giveUp(), patienceMs)
    const endSilence = this.#whenSilent(() => this.giveUp())
    this.#all.add(giveUp)
    return () => {
      clearTimeout(timer)
      endSilence()
      this.#all.delete(giveUp)
    }
  }

  giveUp(): void {
    for (const giveUp of [...this.#all]) giveUp()
  }
}
