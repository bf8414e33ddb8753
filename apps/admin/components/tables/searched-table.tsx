'use client'

import { containing } from '@holdfast/api/contract/fold-text'
import { t } from '@lingui/core/macro'
import { SearchInput } from '@patternfly/react-core'
import { useState } from 'react'
import { midSentence } from '../../lib/format.ts'
import { offsetWithin } from '../offset-within.ts'
import { DataTable, type DataTableProps } from './data-table.tsx'
import { usePaging } from './table-pagination.tsx'

const searchFrom = 10
const shownAtOnce = 20

interface SearchedTableProps<Row>
  extends Omit<DataTableProps<Row>, 'rows' | 'toolbar' | 'paging' | 'onClearFilters'> {
  rows: Row[]
  /** What the search looks at. */
  textOf: (row: Row) => string
}

/** A table whose rows are all here: from some number on it is searched and paged in the browser. */
export function SearchedTable<Row>({ rows, textOf, ...props }: SearchedTableProps<Row>) {
  const [text, setText] = useState('')
  const paging = usePaging(shownAtOnce)
  const isWanted = containing(text)
  const found = rows.filter((row) => text === '' || isWanted(textOf(row)))
  const offset = offsetWithin(paging, found.length)
  return (
    <DataTable
      {...props}
      bulk={
        props.bulk && {
          ...props.bulk,
          filters: text.trim(),
          loadPage: async () => ({ rows: found, total: found.length }),
        }
      }
      rows={found.slice(offset, offset + paging.limit)}
      paging={found.length > paging.limit ? { ...paging, offset, total: found.length } : undefined}
      onClearFilters={text.trim() === '' ? undefined : () => setText('')}
      toolbar={
        rows.length >= searchFrom && (
          <SearchInput
            aria-label={t`Search ${{ items: midSentence(props.label) }}`}
            placeholder={t`Search`}
            value={text}
            onChange={(_event, value) => setText(value)}
            onClear={() => setText('')}
          />
        )
      }
    />
  )
}
