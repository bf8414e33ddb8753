/** Per member list. A reader that is further behind needs the whole list. */
export const maxJournalChanges = 1000

/**
 * The recent incremental changes to member lists, so that a link can send an edge node only those. A list is identified by its
 * collection, which a full reload replaces.
 */
export class MemberJournal {
  /** Increases with every change. */
  position = 0
  readonly #lists = new WeakMap<object, { floor: number; changes: [position: number, personId: string][] }>()

  /** The list has replaced another, so nothing is known of earlier changes. */
  restart(list: object): void {
    this.position += 1
    this.#lists.set(list, { floor: this.position, changes: [] })
  }

  record(list: object, personId: string): void {
    const journal = this.#lists.get(list) ?? { floor: 0, changes: [] }
    this.#lists.set(list, journal)
    this.position += 1
    journal.changes.push([this.position, personId])
    if (journal.changes.length > maxJournalChanges) journal.floor = journal.changes.shift()?.[0] ?? 0
  }

  /** IDs of the people whose membership may have changed after a position; null: the journal does not reach back that far. */
  since(list: object, position: number): string[] | null {
    const { floor = 0, changes = [] } = this.#lists.get(list) ?? {}
    if (position < floor) return null
    const recent = changes.slice(changes.findLastIndex(([at]) => at <= position) + 1)
    return [...new Set(recent.map(([, personId]) => personId))]
  }
}
