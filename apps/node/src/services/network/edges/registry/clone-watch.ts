const withinMs = 60_000
/** An edge node that comes so often within a minute, while it is still there, is two. */
const mostLines = 5

/** Finds edge nodes of which there is a copy: two machines with one key take the line from each other without an end. */
export class CloneWatch {
  readonly #replacedAt = new Map<string, number[]>()

  /** A line took the place of another one. @returns whether the edge node is two */
  replaced(edgeId: string, now: number): boolean {
    const times = [...(this.#replacedAt.get(edgeId) ?? []).filter((at) => now - at < withinMs), now]
    this.#replacedAt.set(edgeId, times)
    return times.length >= mostLines
  }

  /** Whether none of those that were found is left. */
  isOver(isKnown: (edgeId: string) => boolean): boolean {
    for (const id of this.#replacedAt.keys()) if (!isKnown(id)) this.#replacedAt.delete(id)
    return this.#replacedAt.size === 0
  }
}
