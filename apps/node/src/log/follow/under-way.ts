/** Less than clients wait before they look for another node. */
export const patienceMs = 6000

/** What one person has under way. */
interface Own {
  entries: number
  bytes: number
  /** What is to go into the outbox after these. */
  behind: (() => void)[]
}

/**
 * Entries on their way home whose senders have no answer yet. When home is silent, or answers everything but them, they go into the outbox:
 * all at once and in their order, since later ones follow them there.
 */
export class UnderWay {
  readonly #all = new Set<() => void>()
  readonly #people = new Map<number, Own>()
  readonly #whenSilent: (onSilence: () => void) => () => void

  constructor(whenSilent: (onSilence: () => void) => () => void) {
    this.#whenSilent = whenSilent
  }

  /** @param giveUp has to end the wait. @returns ends the wait; call it once, when the entry is answered or in the outbox */
  add(giveUp: () => void, { personNo, bytes }: { personNo: number; bytes: number }): () => void {
    const timer = setTimeout(() => this.giveUp(), patienceMs)
    const endSilence = this.#whenSilent(() => this.giveUp())
    this.#all.add(giveUp)
    const own = this.#people.get(personNo) ?? { entries: 0, bytes: 0, behind: [] }
    this.#people.set(personNo, own)
    own.entries += 1
    own.bytes += bytes
    return () => {
      clearTimeout(timer)
      endSilence()
      this.#all.delete(giveUp)
      own.entries -= 1
      own.bytes -= bytes
      if (own.entries > 0) return
      this.#people.delete(personNo)
      for (const keep of own.behind) keep()
    }
  }

  bytesOf(personNo: number): number {
    return this.#people.get(personNo)?.bytes ?? 0
  }

  /** Whether something waits for the end of what a person has under way. */
  holds(personNo: number): boolean {
    return (this.#people.get(personNo)?.behind.length ?? 0) > 0
  }

  /** Calls `keep` when the person has nothing under way, which may yet go into the outbox and has to stand first there. */
  behind(personNo: number, keep: () => void): void {
    const own = this.#people.get(personNo)
    if (own === undefined) keep()
    else own.behind.push(keep)
  }

  giveUp(): void {
    for (const giveUp of [...this.#all]) giveUp()
  }
}
