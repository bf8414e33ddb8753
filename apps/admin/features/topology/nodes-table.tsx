'use client'

import type { TopologyNode, TopologyView } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import type { Column } from '../../components/data-table.tsx'
import { SearchedTable } from '../../components/searched-table.tsx'
import { StatusLabel } from '../../components/status-label.tsx'
import { useNow } from '../../components/use-now.ts'
import { formatNumber } from '../../lib/format.ts'
import { networkOf } from './layout.ts'
import { describeNode, kindTitles } from './node-text.ts'

const labels = { ok: 'ok', warning: 'warning', danger: 'alert' } as const

/** The same as the drawing, for those who do not see it and for very many nodes. */
export function NodesTable({ view }: { view: TopologyView }) {
  const now = useNow()
  const { nodes, drawing } = view
  const columns: Column<TopologyNode>[] = [
    { key: 'name', title: t`Name`, cell: (row) => row.name, sort: (row) => row.name, modifier: 'breakWord' },
    { key: 'kind', title: t`Type`, cell: (row) => kindTitles[row.kind] },
    {
      key: 'state',
      title: t`State`,
      cell: (row) => {
        const { text, look } = describeNode(row, view, now)
        return <StatusLabel status={labels[look]}>{text}</StatusLabel>
      },
    },
    {
      key: 'network',
      title: t`Network`,
      cell: (row) => {
        const network = networkOf(row, nodes)
        return drawing.networks[network] ?? (network || '–')
      },
      modifier: 'breakWord',
    },
    { key: 'address', title: t`Address`, cell: (row) => row.address || '–', modifier: 'breakWord' },
    {
      key: 'follows',
      title: t`Core node`,
      cell: (row) => nodes.find(({ id }) => id === row.follows)?.name ?? '–',
      modifier: 'breakWord',
    },
    {
      key: 'waiting',
      title: t`Queued`,
      cell: ({ waiting: { atHome, there } }) =>
        atHome === null && there === null ? '–' : formatNumber((atHome ?? 0) + (there ?? 0)),
    },
  ]
  const hasEdges = nodes.some(({ kind }) => kind !== 'member')
  const isEmpty: Record<string, boolean> = {
    network: nodes.every(({ networks }) => networks.length === 0) && drawing.networks[''] === undefined,
    follows: !hasEdges,
    waiting: !hasEdges,
  }
  return (
    <SearchedTable
      label={t`Nodes`}
      columns={columns.filter(({ key }) => !isEmpty[key])}
      rows={nodes}
      rowKey={({ id }) => id}
      textOf={({ name }) => name}
      empty={{ title: t`No nodes`, body: t`The facility’s nodes are listed here.` }}
    />
  )
}
