'use client'

import { foldText } from '@holdfast/api/contract/name-match'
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
  const wanted = foldText(text.trim())
  const found = rows.filter((row) => wanted === '' || foldText(textOf(row)).includes(wanted))
  const offset = offsetWithin(paging, found.length)
  return (
    <DataTable
      {...props}
      bulk={
        props.bulk && {
          ...props.bulk,
          filters: wanted,
          loadPage: async () => ({ rows: found, total: found.length }),
        }
      }
      rows={found.slice(offset, offset + paging.limit)}
      paging={found.length > paging.limit ? { ...paging, offset, total: found.length } : undefined}
      onClearFilters={wanted === '' ? undefined : () => setText('')}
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
