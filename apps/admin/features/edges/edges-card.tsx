'use client'

import type { EdgeView } from '@holdfast/api/contract/edges'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Card, CardBody, CardTitle, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { type Column, DataTable } from '../../components/data-table.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { StatusLabel } from '../../components/status-label.tsx'
import { useNow } from '../../components/use-now.ts'
import { trpc } from '../../lib/api.ts'
import { useAllowed } from '../session/use-session.ts'
import { EdgeInviteDialog } from './edge-invite-dialog.tsx'
import { FormerEdges } from './former-edges.tsx'
import { LineDialog } from './line-dialog.tsx'
import { RemoveDialog } from './remove-dialogs.tsx'

const refreshMs = 5_000

const columns: Column<EdgeView>[] = [
  { key: 'name', title: t`Name`, cell: (row) => row.name, modifier: 'breakWord' },
  { key: 'state', title: t`State`, cell: (row) => <State row={row} /> },
  { key: 'since', title: t`Since`, cell: (row) => <RelativeTime at={row.since} /> },
  { key: 'node', title: t`Core node`, cell: (row) => row.node ?? '–', modifier: 'breakWord' },
  {
    key: 'channels',
    title: t`Channels`,
    cell: ({ isRelay, channels, groups }) => {
      if (isRelay) return t`none (relay)`
      if (channels === null && groups === null) return t`all`
      return [...(channels ?? []), ...(groups ?? []).map((name) => t`channels of group ${name}`)].join(', ')
    },
    modifier: 'breakWord',
  },
  { key: 'version', title: t`Version`, cell: (row) => row.version || '–' },
]

function State({ row }: { row: EdgeView }) {
  const now = useNow()
  if (row.state === 'connected') return <StatusLabel status="online">{t`Connected`}</StatusLabel>
  if (row.state === 'cut') return <StatusLabel status="unreachable">{t`Link down`}</StatusLabel>
  return row.expiresAt > now ? (
    <StatusLabel status="pending">{t`Invited`}</StatusLabel>
  ) : (
    <StatusLabel status="offline">{t`Never joined`}</StatusLabel>
  )
}

/** Nodes of other sites, which follow this facility. */
export function EdgesCard() {
  const may = useAllowed()
  const edges = useQuery(trpc.edges.list.queryOptions(undefined, { refetchInterval: refreshMs }))
  const [isInviting, setIsInviting] = useState(false)
  const [removing, setRemoving] = useState<EdgeView | null>(null)
  const [setting, setSetting] = useState<EdgeView | null>(null)
  return (
    <Card isCompact>
      <CardTitle component="h2">
        <Trans>Edge nodes</Trans>
      </CardTitle>
      <CardBody>
        <Content component="p">
          <Trans>
            An edge node serves a remote site or a separate network. While its link is down, people at the
            site can still read and send messages. Their messages are queued and forwarded to the core when
            the link returns.
          </Trans>
        </Content>
        {may('edges.invite') && (
          <Button variant="secondary" onClick={() => setIsInviting(true)}>
            <Trans>Invite an edge node</Trans>
          </Button>
        )}
        <DataTable
          label={t`Edge nodes`}
          columns={columns}
          rows={edges.data}
          rowKey={(row) => row.id}
          error={edges.error}
          onRetry={() => void edges.refetch()}
          {...(may('edges.remove')
            ? {
                actions: (row: EdgeView) => [
                  { title: t`Link settings…`, onClick: () => setSetting(row) },
                  { title: t`Remove…`, onClick: () => setRemoving(row) },
                ],
              }
            : {})}
          empty={{ title: t`No edge nodes`, body: t`Invited edge nodes are listed here.` }}
        />
        <FormerEdges />
      </CardBody>
      {isInviting && <EdgeInviteDialog onClose={() => setIsInviting(false)} />}
      {setting !== null && <LineDialog edge={setting} onClose={() => setSetting(null)} />}
      {removing !== null && <RemoveDialog edge={removing} onClose={() => setRemoving(null)} />}
    </Card>
  )
}
