'use client'

import type { InvitationView } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useState } from 'react'
import { ConfirmDialog } from '../../../../components/dialogs/confirm-dialog.tsx'
import { useNow } from '../../../../components/hooks/use-now.ts'
import { useToasts } from '../../../../components/notice/toasts.tsx'
import { TitledCard } from '../../../../components/page/titled-card.tsx'
import { RelativeTime } from '../../../../components/relative-time.tsx'
import { StatusLabel } from '../../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../../components/tables/data-table.tsx'
import { api } from '../../../../lib/api.ts'
import { shownName } from '../../../../lib/text/shown-name.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { refreshCluster } from '../refresh.ts'

const columns: Column<InvitationView>[] = [
  { key: 'state', title: t`State`, cell: (row) => <State row={row} /> },
  { key: 'by', title: t`Created by`, cell: (row) => shownName(row.createdBy), modifier: 'breakWord' },
  { key: 'made', title: t`Created`, cell: (row) => <RelativeTime at={row.createdAt} /> },
  { key: 'until', title: t`Expires`, cell: (row) => <Until row={row} /> },
  {
    key: 'id',
    title: t`ID`,
    cell: (row) => <span className="hf-code">{row.id}</span>,
    modifier: 'breakWord',
  },
]

function State({ row }: { row: InvitationView }) {
  const now = useNow()
  if (row.usedAt !== null)
    return (
      <StatusLabel status="done">
        {row.usedBy === null ? t`Used` : t`Used by ${{ name: row.usedBy }}`}
      </StatusLabel>
    )
  return row.expiresAt > now ? (
    <StatusLabel status="pending">{t`Unused`}</StatusLabel>
  ) : (
    <StatusLabel status="offline">{t`Expired`}</StatusLabel>
  )
}

/** A code is good for one node: once it is used, its end says nothing. */
function Until({ row }: { row: InvitationView }) {
  return row.usedAt === null ? <RelativeTime at={row.expiresAt} /> : '–'
}

/** Codes that were made, and what became of them. */
export function InvitationsCard({ invitations }: { invitations: InvitationView[] }) {
  const may = useAllowed()
  const toasts = useToasts()
  const now = useNow()
  const [revoking, setRevoking] = useState<InvitationView | null>(null)
  return (
    <TitledCard title={t`Invitations`} isCompact>
      <DataTable
        label={t`Invitations`}
        columns={columns}
        rows={invitations}
        rowKey={(row) => row.id}
        {...(may('cluster.revokeInvitation')
          ? {
              actions: (row: InvitationView) =>
                row.usedAt === null && row.expiresAt > now
                  ? [{ title: t`Revoke…`, onClick: () => setRevoking(row) }]
                  : [],
            }
          : {})}
        empty={{ title: t`No invitations`, body: t`Join codes for new nodes are listed here.` }}
      />
      {revoking !== null && (
        <ConfirmDialog
          isDanger
          title={t`Revoke this invitation?`}
          confirm={t`Revoke`}
          run={async () => {
            await api.cluster.revokeInvitation.mutate({ id: revoking.id })
            toasts.success(t`Invitation revoked`, t`Its code is no longer valid.`)
            void refreshCluster()
          }}
          onClose={() => setRevoking(null)}
        >
          <Trans>
            Its code will no longer be valid. A node that has already joined with it remains a member.
          </Trans>
        </ConfirmDialog>
      )}
    </TitledCard>
  )
}
