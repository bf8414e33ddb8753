'use client'

import {
  type ImportCounts,
  type ImportKind,
  type ImportMessageTotals,
  type ImportReportRow,
  type ImportView,
  importKinds,
  importLimits,
} from '@holdfast/api/contract/imports'
import { t } from '@lingui/core/macro'
import { Flex } from '@patternfly/react-core'
import { Table, Tbody, Td, Th, Thead, Tr } from '@patternfly/react-table'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { type CsvColumns, ExportButton } from '../../../components/tables/export-button.tsx'
import { usePaging } from '../../../components/tables/table-pagination.tsx'
import { api } from '../../../lib/api.ts'
import { formatNumber } from '../../../lib/format.ts'

const pageRows = 20

const kindTitles: Record<ImportKind, string> = {
  people: t`People`,
  channels: t`Channels`,
  directConversations: t`Direct conversations`,
  memberships: t`Memberships`,
  messages: t`Messages`,
  reactions: t`Reactions`,
  pins: t`Pins`,
  files: t`Files`,
}

/** Not a `DataTable`, which would turn each row into 3 lines on a phone. */
export function ImportCountsTable({ counts, isDryRun }: { counts: ImportCounts; isDryRun: boolean }) {
  return (
    <Table aria-label={t`Imported content`} variant="compact" gridBreakPoint="">
      <Thead>
        <Tr>
          <Th modifier="wrap">{t`Content`}</Th>
          <Th modifier="wrap">{isDryRun ? t`To add` : t`Added`}</Th>
          <Th modifier="wrap">{t`Already present`}</Th>
        </Tr>
      </Thead>
      <Tbody>
        {importKinds.map((kind) => (
          <Tr key={kind}>
            <Td>{kindTitles[kind]}</Td>
            <Td>{formatNumber(counts[kind].added)}</Td>
            <Td>{formatNumber(counts[kind].existing)}</Td>
          </Tr>
        ))}
      </Tbody>
    </Table>
  )
}

export function ImportMessageSummary({
  totals,
  isDryRun,
}: {
  totals: ImportMessageTotals
  isDryRun: boolean
}) {
  const total = formatNumber(totals.total)
  const added = formatNumber(totals.added)
  const existing = formatNumber(totals.existing)
  const skipped = formatNumber(totals.skipped)
  return (
    <>
      <p>
        {isDryRun
          ? t`Messages in the file: ${total} = ${added} to add + ${existing} already present + ${skipped} skipped`
          : t`Messages in the file: ${total} = ${added} added + ${existing} already present + ${skipped} skipped`}
      </p>
      {totals.reasons.length > 0 && (
        <Table aria-label={t`Skipped messages`} variant="compact" gridBreakPoint="">
          <Thead>
            <Tr>
              <Th modifier="wrap">{t`Reason`}</Th>
              <Th modifier="wrap">{t`Skipped messages`}</Th>
            </Tr>
          </Thead>
          <Tbody>
            {totals.reasons.map(({ code, reason, count }) => (
              <Tr key={code + reason}>
                <Td>{reason}</Td>
                <Td>{formatNumber(count)}</Td>
              </Tr>
            ))}
          </Tbody>
        </Table>
      )}
    </>
  )
}

/** Rows have no identity but their position. */
type Row = ImportReportRow & { position: number }
const rowKey = ({ position }: Row): string => String(position)

const columns: Column<Row>[] = [
  { key: 'item', title: t`Item`, cell: ({ item }) => item, modifier: 'breakWord', width: 30 },
  {
    key: 'level',
    title: t`Result`,
    cell: ({ level }) =>
      level === 'skipped' ? (
        <StatusLabel status="warning">{t`Skipped`}</StatusLabel>
      ) : (
        <StatusLabel status="active">{t`Changed`}</StatusLabel>
      ),
  },
  { key: 'reason', title: t`Reason`, cell: ({ reason }) => reason, modifier: 'breakWord' },
  { key: 'line', title: t`Line`, cell: ({ line }) => line ?? '–', modifier: 'nowrap' },
]

const csvColumns: CsvColumns<Row> = {
  level: ({ level }) => level,
  line: ({ line }) => line,
  item: ({ item }) => item,
  reason: ({ reason }) => reason,
}

export function ImportReport({ view: { id, finishedAt, reportCounts } }: { view: ImportView }) {
  const { offset, limit, onChange } = usePaging(pageRows)
  const loadPage = async (page: { offset: number; limit: number }) => {
    const { rows, total } = await api.imports.report.query({ id, ...page })
    return { total, rows: rows.map((row, index) => ({ ...row, position: page.offset + index })) }
  }
  const { data, error, refetch } = useQuery({
    // Each run writes a new report.
    queryKey: ['import-report', id, finishedAt, offset, limit],
    queryFn: () => loadPage({ offset, limit }),
    placeholderData: keepPreviousData,
  })
  const { skipped, changed } = reportCounts
  return (
    <TitledCard title={t`Report`}>
      {skipped + changed === 0 ? (
        <p>{t`No items were skipped or changed.`}</p>
      ) : (
        <DataTable
          label={t`Report`}
          columns={columns}
          rows={data?.rows}
          rowKey={rowKey}
          error={error}
          onRetry={() => void refetch()}
          empty={{ title: t`No items`, body: null }}
          paging={data && data.total > pageRows ? { offset, limit, onChange, total: data.total } : undefined}
          toolbar={
            <Flex justifyContent={{ default: 'justifyContentSpaceBetween' }}>
              <p>
                {t`Skipped: ${{ skipped: formatNumber(skipped) }}. Changed: ${{ changed: formatNumber(changed) }}.`}{' '}
                {skipped + changed > importLimits.reportRows &&
                  t`Only the first ${{ limit: formatNumber(importLimits.reportRows) }} items are listed.`}
              </p>
              <ExportButton name="import-report" columns={csvColumns} loadPage={loadPage} rowKey={rowKey} />
            </Flex>
          }
        />
      )}
    </TitledCard>
  )
}
