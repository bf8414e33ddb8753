'use client'

import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { Table, Tbody, Td, Th, Thead, Tr } from '@patternfly/react-table'
import { StatusLabel } from '../status-label.tsx'
import css from '../tables/table.module.css'
import { TablePagination, usePaging } from '../tables/table-pagination.tsx'
import type { RowResult } from './run-bulk.ts'

const pageRows = 20

/** In the order of the list: problems first. */
const outcomes = [
  { outcome: 'failed', text: t`Failed`, summary: (count: number) => t`${count} failed` },
  { outcome: 'not-run', text: t`Not attempted`, summary: (count: number) => t`${count} not attempted` },
  { outcome: 'skipped', text: t`Skipped`, summary: (count: number) => t`${count} skipped` },
  { outcome: 'done', text: t`Done`, summary: (count: number) => t`${count} done` },
] as const

interface BulkResultsProps<Row> {
  results: RowResult<Row>[]
  nameOf: (row: Row) => string
  rowKey: (row: Row) => string
}

export function BulkResults<Row>({ results, nameOf, rowKey }: BulkResultsProps<Row>) {
  const paging = usePaging(pageRows)
  const groups = outcomes
    .map((kind) => ({ ...kind, rows: results.filter(({ outcome }) => outcome === kind.outcome) }))
    .filter(({ rows }) => rows.length > 0)
  const sorted = groups.flatMap(({ rows, text }) => rows.map((result) => ({ ...result, text })))
  const isIncomplete = groups.some(({ outcome }) => outcome === 'failed' || outcome === 'not-run')
  return (
    <div className={css.list}>
      <Alert
        isInline
        isPlain
        role="status"
        variant={isIncomplete ? 'warning' : 'success'}
        title={groups.map(({ summary, rows }) => summary(rows.length)).join(', ')}
      >
        {isIncomplete && t`Rows that failed or were not attempted stay selected.`}
      </Alert>
      <Table aria-label={t`Results`} variant="compact" gridBreakPoint="">
        <Thead>
          <Tr>
            <Th>{t`Name`}</Th>
            <Th>{t`Result`}</Th>
          </Tr>
        </Thead>
        <Tbody>
          {sorted.slice(paging.offset, paging.offset + paging.limit).map(({ row, outcome, text, reason }) => (
            <Tr key={rowKey(row)}>
              <Td modifier="breakWord">{nameOf(row)}</Td>
              <Td modifier="breakWord">
                {outcome === 'failed' ? <StatusLabel status="refused">{text}</StatusLabel> : text}{' '}
                <span className="hf-subtle">{reason}</span>
              </Td>
            </Tr>
          ))}
        </Tbody>
      </Table>
      {sorted.length > pageRows && (
        <TablePagination label={t`Results`} paging={{ ...paging, total: sorted.length }} />
      )}
    </div>
  )
}
