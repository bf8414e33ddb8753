import type { Effect } from '../../state/effects.ts'
import { type ReplicatedKind, replicatedKinds } from '../link/replicated-tables.ts'

/** What a transaction has changed. */
export class Changed {
  /** The kinds in the order in which memory can read them. Each ID has its changed members; null: the whole record. */
  readonly #ids = new Map<ReplicatedKind | 'branch', Map<string, string[] | null>>(
    [...replicatedKinds, 'branch' as const].map((kind) => [kind, new Map()]),
  )
  readonly more: Effect[] = []
  /** Messages have become stale. */
  hasStale = false

  note(kind: ReplicatedKind | 'branch', id: string, members?: readonly string[]): void {
    const ids = this.#ids.get(kind)
    const known = ids?.get(id)
    ids?.set(id, members === undefined || known === null ? null : [...(known ?? []), ...members])
  }

  noteAll(kind: ReplicatedKind, rows: readonly { id: string }[]): void {
    for (const { id } of rows) this.note(kind, id)
  }

  effects(): Effect[] {
    const changes = [...this.#ids].flatMap(([kind, ids]) =>
      [...ids].map(([id, members]): Effect => ({ e: 'changed', kind, id, ...(members && { members }) })),
    )
    return [...changes, ...this.more]
  }
}
