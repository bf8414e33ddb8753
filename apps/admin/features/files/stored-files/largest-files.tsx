'use client'

import type { StoredFile } from '@holdfast/api/contract/stored-files'
import { plural, t } from '@lingui/core/macro'
import { FolderOpenIcon } from '@patternfly/react-icons/dist/esm/icons/folder-open-icon'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { type CsvColumns, csvTime, ExportButton } from '../../../components/tables/export-button.tsx'
import { TableToolbar } from '../../../components/tables/table-toolbar.tsx'
import { useTableFilters } from '../../../components/tables/use-table-filters.ts'
import { api, trpc } from '../../../lib/api.ts'
import { formatBytes } from '../../../lib/format.ts'
import { fileTitle } from './file-title.ts'

const columns: Column<StoredFile>[] = [
  {
    key: 'name',
    title: t`File`,
    cell: (row) => <Ellipsis text={fileTitle(row)} />,
    sort: fileTitle,
    modifier: 'truncate',
    width: 40,
  },
  {
    key: 'size',
    title: t`Size`,
    cell: (row) => formatBytes(row.size),
    sort: (row) => row.size,
    modifier: 'nowrap',
  },
  {
    key: 'person',
    title: t`Sent by`,
    cell: (row) => <Ellipsis text={row.personName} />,
    sort: (row) => row.personName,
    modifier: 'truncate',
    width: 25,
  },
  {
    key: 'at',
    title: t`Uploaded`,
    cell: (row) => <RelativeTime at={row.at} />,
    sort: (row) => row.at,
    modifier: 'nowrap',
  },
]

const csv: CsvColumns<StoredFile> = {
  name: (row) => row.name,
  type: (row) => row.type,
  bytes: (row) => row.size,
  sentBy: (row) => row.personName,
  uploadedAt: (row) => csvTime(row.at),
  id: (row) => row.id,
}

interface LargestFilesProps {
  selectedId: string | null
  onSelect: (id: string) => void
}

/** All files, the largest first. */
export function LargestFiles({ selectedId, onSelect }: LargestFilesProps) {
  const { filters, change, query, table } = useTableFilters({ text: '' })
  const list = useQuery(trpc.storedFiles.list.queryOptions(query, { placeholderData: keepPreviousData }))
  return (
    <DataTable
      label={t`Files`}
      columns={columns}
      {...table(list)}
      rowKey={(row) => row.id}
      onOpen={(row) => onSelect(row.id)}
      openKey={selectedId}
      initialSort={{ key: 'size', direction: 'desc' }}
      empty={{
        title: t`No files yet`,
        icon: FolderOpenIcon,
        body: t`Files attached to messages are listed here.`,
      }}
      toolbar={
        <TableToolbar
          label={t`Search files`}
          placeholder={t`Person or channel`}
          text={filters.text}
          onText={(text) => change({ text })}
          found={list.data && plural({ count: list.data.total }, { one: '# file', other: '# files' })}
        >
          <ExportButton
            name="files"
            columns={csv}
            loadPage={(page) => api.storedFiles.list.query({ ...query, ...page })}
            rowKey={(row) => row.id}
          />
        </TableToolbar>
      }
    />
  )
}
