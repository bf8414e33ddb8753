'use client'

import type { FilesOf } from '@holdfast/api/contract/stored-files'
import { t } from '@lingui/core/macro'
import { Link } from '../../../components/link.tsx'
import type { Column } from '../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../components/tables/searched-table.tsx'
import { formatBytes, formatNumber, formatPercent } from '../../../lib/format.ts'

interface UsageTableProps {
  kind: 'Channels' | 'People'
  rows: FilesOf[]
  /** What each of them may have; null: no limit. */
  limitBytes: number | null
  pathOf: (id: string) => string
}

/** Who or what has how much, the most first. */
export function UsageTable({ kind, rows, limitBytes, pathOf }: UsageTableProps) {
  const columns: Column<FilesOf>[] = [
    {
      key: 'title',
      title: kind === 'People' ? t`Person` : t`Channel`,
      cell: ({ id, title }) =>
        id === null ? (
          title
        ) : (
          <Link href={pathOf(id)} dir="auto">
            {title}
          </Link>
        ),
      sort: (row) => row.title,
      modifier: 'breakWord',
      width: 40,
    },
    {
      key: 'bytes',
      title: t`Size`,
      cell: (row) => formatBytes(row.bytes),
      sort: (row) => row.bytes,
      modifier: 'nowrap',
    },
    { key: 'files', title: t`Files`, cell: (row) => formatNumber(row.files), sort: (row) => row.files },
    ...(limitBytes === null
      ? []
      : [
          {
            key: 'share',
            title: t`Quota used (of ${{ quota: formatBytes(limitBytes) }})`,
            // Direct messages are many channels, each with the limit for itself.
            cell: (row: FilesOf) => row.id !== null && formatPercent((row.bytes / limitBytes) * 100),
          },
        ]),
  ]
  return (
    <SearchedTable
      label={kind === 'People' ? t`People` : t`Channels`}
      columns={columns}
      rows={rows}
      rowKey={(row) => row.id ?? ''}
      textOf={(row) => row.title}
      initialSort={{ key: 'bytes', direction: 'desc' }}
      empty={{ title: t`No files yet`, body: t`Storage use is listed here.` }}
    />
  )
}
