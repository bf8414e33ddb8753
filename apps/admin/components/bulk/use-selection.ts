'use client'

import { useState } from 'react'

export interface Selection<Row> {
  rows: Row[]
  has: (row: Row) => boolean
  set: (rows: readonly Row[], isSelected: boolean) => void
  replace: (rows: readonly Row[]) => void
}

/** Selected rows across pages. The selection belongs to `filters`, so that no action reaches a row that they hide. */
export function useSelection<Row>(
  page: readonly Row[],
  rowKey: (row: Row) => string,
  filters: unknown,
): Selection<Row> {
  const scope = JSON.stringify(filters ?? null)
  const [state, setState] = useState({ scope, selected: new Map<string, Row>() })
  if (state.scope !== scope) setState({ scope, selected: new Map() })
  const { selected } = state
  const current = new Map(page.map((row) => [rowKey(row), row]))
  return {
    rows: Array.from(selected, ([key, row]) => current.get(key) ?? row),
    has: (row) => selected.has(rowKey(row)),
    set: (rows, isSelected) => {
      const next = new Map(selected)
      for (const row of rows) {
        if (isSelected) next.set(rowKey(row), row)
        else next.delete(rowKey(row))
      }
      setState({ scope, selected: next })
    },
    replace: (rows) => setState({ scope, selected: new Map(rows.map((row) => [rowKey(row), row])) }),
  }
}
