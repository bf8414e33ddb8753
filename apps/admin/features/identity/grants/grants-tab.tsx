'use client'

import type { GrantView } from '@holdfast/api/contract/grants'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Card, CardBody, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useNow } from '../../../components/hooks/use-now.ts'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { GrantDialog } from './grant-dialog.tsx'
import { refreshGrants } from './refresh.ts'

const columns: Column<GrantView>[] = [
  { key: 'title', title: t`Operation`, cell: (row) => row.title, modifier: 'breakWord' },
  { key: 'by', title: t`Created by`, cell: (row) => row.createdBy, modifier: 'breakWord' },
  { key: 'used', title: t`Used`, cell: (row) => t`${{ done: row.used }} of ${{ total: row.uses }}` },
  { key: 'open', title: t`Open invitations`, cell: (row) => row.invitations || '–' },
  {
    key: 'last',
    title: t`Last used`,
    cell: (row) => (row.usedAt === null ? '–' : <RelativeTime at={row.usedAt} />),
  },
  { key: 'until', title: t`Expires`, cell: (row) => <RelativeTime at={row.expiresAt} /> },
]

/** What owners let scripts do without a person. */
export function GrantsTab() {
  const may = useAllowed()
  const now = useNow()
  const grants = useQuery(trpc.grants.list.queryOptions())
  const [isMaking, setIsMaking] = useState(false)
  const [revoking, setRevoking] = useState<GrantView | null>(null)
  return (
    <Card>
      <CardBody>
        <Content component="p">
          <Trans>
            Privileged and irreversible operations need re-authentication. A script approval lets a script run
            one kind of operation a limited number of times, without signing in.
          </Trans>
        </Content>
        {may('grants.create') && (
          <Button onClick={() => setIsMaking(true)}>
            <Trans>Create script approval</Trans>
          </Button>
        )}
        <FailureAlert error={grants.error} onRetry={() => void grants.refetch()} />
        {grants.data && (
          <DataTable
            label={t`Script approvals`}
            columns={columns}
            rows={grants.data}
            rowKey={(row) => row.id}
            {...(may('grants.revoke')
              ? {
                  actions: (row: GrantView) =>
                    (row.used < row.uses && row.expiresAt > now) || row.invitations > 0
                      ? [{ title: t`Revoke…`, onClick: () => setRevoking(row) }]
                      : [],
                }
              : {})}
            empty={{
              title: t`No script approvals`,
              body: t`Script approvals stay listed for 30 days after they end.`,
            }}
          />
        )}
      </CardBody>
      {isMaking && <GrantDialog onClose={() => setIsMaking(false)} />}
      {revoking !== null && (
        <ConfirmDialog
          isDanger
          title={t`Revoke this script approval?`}
          confirm={t`Revoke`}
          run={async () => {
            await api.grants.revoke.mutate({ id: revoking.id })
            await refreshGrants()
          }}
          onClose={() => setRevoking(null)}
        >
          {revoking.invitations > 0
            ? t`The code for “${{ title: revoking.title }}” and the open invitations created with it will stop working.`
            : t`The code for “${{ title: revoking.title }}” will stop working.`}
        </ConfirmDialog>
      )}
    </Card>
  )
}
