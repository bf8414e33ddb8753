'use client'

import type { FormerEdgeView } from '@holdfast/api/contract/edges'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { FoundDialog, LostDialog } from './remove-dialogs.tsx'

const columns: Column<FormerEdgeView>[] = [
  { key: 'name', title: t`Name`, cell: (row) => row.name, modifier: 'breakWord' },
  { key: 'removedAt', title: t`Removed`, cell: (row) => <RelativeTime at={row.removedAt} /> },
  {
    key: 'lostAt',
    title: t`Lost since`,
    cell: (row) => (row.lostAt === null ? t`not lost` : <RelativeTime at={row.lostAt} />),
  },
]

/** Edge nodes that were removed: that one was lost is sometimes known later, or was not true. */
export function FormerEdges() {
  const may = useAllowed()
  const former = useQuery(trpc.edges.former.queryOptions())
  const [dialog, setDialog] = useState<{ kind: 'lost' | 'found'; edge: FormerEdgeView } | null>(null)
  if (former.data === undefined || former.data.length === 0) return null
  const actions = (edge: FormerEdgeView) => [
    { title: t`Mark as lost…`, onClick: () => setDialog({ kind: 'lost', edge }) },
    ...(edge.lostAt === null
      ? []
      : [{ title: t`Mark as not lost…`, onClick: () => setDialog({ kind: 'found', edge }) }]),
  ]
  const Dialog = dialog?.kind === 'found' ? FoundDialog : LostDialog
  return (
    <TitledCard title={t`Removed edge nodes`} isCompact>
      <DataTable
        label={t`Removed edge nodes`}
        columns={columns}
        rows={former.data}
        rowKey={(row) => row.id}
        {...(may('edges.remove') && { actions })}
        empty={{ title: t`None`, body: '' }}
      />
      {dialog !== null && <Dialog edge={dialog.edge} onClose={() => setDialog(null)} />}
    </TitledCard>
  )
}
