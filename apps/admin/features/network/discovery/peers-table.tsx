'use client'

import type { PeerView } from '@holdfast/api/contract/discovery'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Label } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'

/** Peers announce themselves every few seconds; looking more often shows nothing new. */
const refreshMs = 5_000

const columns: Column<PeerView>[] = [
  {
    key: 'name',
    title: t`Node`,
    cell: (row) => (
      <>
        {row.name}{' '}
        {row.self && (
          <Label isCompact color="blue">
            <Trans>this node</Trans>
          </Label>
        )}
      </>
    ),
    sort: (row) => row.name,
    modifier: 'breakWord',
  },
  {
    key: 'facility',
    title: t`Facility`,
    cell: (row) => row.facility,
    sort: (row) => row.facility,
    modifier: 'breakWord',
  },
  {
    key: 'addresses',
    title: t`Addresses`,
    cell: (row) =>
      row.addresses.map((address) => (
        <div key={address} className="hf-code hf-code-wrap">
          {address}
        </div>
      )),
  },
  { key: 'port', title: t`Port`, cell: (row) => row.port },
  { key: 'origin', title: t`Source`, cell: (row) => row.origin, sort: (row) => row.origin },
  {
    key: 'verified',
    title: t`Signature`,
    cell: (row) =>
      row.verified ? (
        <StatusLabel status="ok">{t`Verified`}</StatusLabel>
      ) : (
        <StatusLabel status="warning">{t`Not verified`}</StatusLabel>
      ),
    sort: (row) => (row.verified ? 1 : 0),
  },
  {
    key: 'seen',
    title: t`Last seen`,
    cell: (row) => <RelativeTime at={row.lastSeenAt} />,
    sort: (row) => row.lastSeenAt,
  },
]

/** Nodes that this one has heard of, with how and when. */
export function PeersTable() {
  const peers = useQuery(trpc.discovery.peers.queryOptions(undefined, polling(refreshMs)))
  return (
    <DataTable
      label={t`Discovered nodes`}
      columns={columns}
      rows={peers.data}
      rowKey={(row) => `${row.nodeId} ${row.origin}`}
      error={peers.data === undefined ? peers.error : null}
      onRetry={() => void peers.refetch()}
      initialSort={{ key: 'name', direction: 'asc' }}
      empty={{
        title: t`No other nodes found`,
        body: t`Nodes on the same network appear here within seconds. For a node behind a router, add its address to the static peers above.`,
      }}
    />
  )
}
