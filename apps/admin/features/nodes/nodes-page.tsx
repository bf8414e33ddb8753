'use client'

import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import Link from 'next/link'
import { type Column, DataTable } from '../../components/data-table.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { StatusLabel } from '../../components/status-label.tsx'
import { usePageQuery } from '../../lib/page-query.ts'
import { paths } from '../../lib/paths.ts'
import { nodeKinds } from './node-kinds.ts'
import { NodePage } from './node-page.tsx'
import { type NodeRow, useNodes } from './use-nodes.ts'

const columns: Column<NodeRow>[] = [
  { key: 'name', title: t`Node`, cell: ({ name }) => <Link href={paths.nodes(name)}>{name}</Link> },
  { key: 'kind', title: t`Role`, cell: ({ kind }) => nodeKinds[kind] },
  { key: 'state', title: t`State`, cell: ({ state }) => <StatusLabel status={state} /> },
  { key: 'address', title: t`Address`, cell: ({ address }) => address || '–' },
  { key: 'version', title: t`Version`, cell: ({ version }) => version },
]

/** The node that the address names, or the list of nodes. A facility with one node has no list. */
export function NodesPage() {
  const { rows, error, retry } = useNodes()
  const name = usePageQuery().get('id') ?? (rows?.length === 1 ? rows[0]?.name : undefined)
  if (name !== undefined) return <NodePage key={name} name={name} nodes={rows} />
  return (
    <>
      <PageHeader title={t`Nodes`} description={t`Select a node to see its status, settings and logs.`} />
      <PageSection hasBodyWrapper={false}>
        <DataTable
          label={t`Nodes`}
          columns={columns}
          rows={rows}
          rowKey={(row) => row.name}
          error={error}
          onRetry={retry}
          empty={{ title: t`No nodes`, body: t`The cluster has not reported its members yet.` }}
        />
      </PageSection>
    </>
  )
}
