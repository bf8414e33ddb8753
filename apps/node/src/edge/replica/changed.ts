import type { Effect } from '../../state/effects.ts'
import { type ReplicatedKind, replicatedKinds } from '../link/replicated-tables.ts'

/** What a transaction has changed. */
export class Changed {
  /** The kinds in the order in which memory can read them. */
  readonly #ids = new Map<ReplicatedKind | 'branch', Set<string>>(
    [...replicatedKinds, 'branch' as const].map((kind) => [kind, new Set()]),
  )
  readonly more: Effect[] = []
  /** Messages have become stale. */
  hasStale = false

  note(kind: ReplicatedKind | 'branch', id: string): void {
    this.#ids.get(kind)?.add(id)
  }

  noteAll(kind: ReplicatedKind, rows: readonly { id: string }[]): void {
    for (const { id } of rows) this.note(kind, id)
  }

  effects(): Effect[] {
    const changes = [...this.#ids].flatMap(([kind, ids]) =>
      [...ids].map((id): Effect => ({ e: 'changed', kind, id })),
    )
    return [...changes, ...this.more]
  }
}
