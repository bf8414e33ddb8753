'use client'

import { useState } from 'react'
import { useSettled } from '../hooks/use-settled.ts'
import { offsetWithin } from '../offset-within.ts'
import { usePaging } from './table-pagination.tsx'

/** A page of a list as a query answers it. */
interface List<Row> {
  data: { rows: Row[]; total: number } | undefined
  error: unknown
  refetch: () => unknown
}

/** Filters of a list that the node searches and pages. `none` is the state in which nothing is filtered. */
export function useTableFilters<Filters extends { text: string }>(none: Filters) {
  const [filters, setFilters] = useState(none)
  const { reset, onChange, ...page } = usePaging()
  const text = useSettled(filters.text.trim())
  const change = (part: Partial<Filters>) => {
    setFilters((now) => ({ ...now, ...part }))
    reset()
  }
  const isFiltered = JSON.stringify({ ...filters, text }) !== JSON.stringify(none)
  return {
    filters,
    change,
    /** What the query takes besides the filters of its own; the text waits until the person stops typing. */
    query: { text: text || undefined, ...page },
    /** What the table takes of the answer. */
    table: <Row>({ data, error, refetch }: List<Row>) => {
      const offset = data === undefined ? page.offset : offsetWithin(page, data.total)
      // The rows of the last page were deleted: the one before is asked for.
      if (offset !== page.offset) onChange(offset, page.limit)
      return {
        rows: data?.rows,
        error,
        onRetry: () => void refetch(),
        paging: { ...page, offset, onChange, total: data?.total ?? 0 },
        onClearFilters: isFiltered ? () => change(none) : undefined,
      }
    },
  }
}
