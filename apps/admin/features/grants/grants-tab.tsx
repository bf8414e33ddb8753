'use client'

import type { GrantView } from '@holdfast/api/contract/grants'
import { Button, Card, CardBody, CardTitle, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { type Column, DataTable } from '../../components/data-table.tsx'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { useNow } from '../../components/use-now.ts'
import { api, trpc } from '../../lib/api.ts'
import { useAllowed } from '../session/use-session.ts'
import { GrantDialog } from './grant-dialog.tsx'
import { refreshGrants } from './refresh.ts'

const columns: Column<GrantView>[] = [
  { key: 'title', title: 'What', cell: (row) => row.title, modifier: 'breakWord' },
  { key: 'by', title: 'By', cell: (row) => row.createdBy, modifier: 'breakWord' },
  { key: 'used', title: 'Used', cell: (row) => `${row.used} of ${row.uses}` },
  { key: 'open', title: 'Open invitations', cell: (row) => row.invitations || '–' },
  {
    key: 'last',
    title: 'Last used',
    cell: (row) => (row.usedAt === null ? '–' : <RelativeTime at={row.usedAt} />),
  },
  { key: 'until', title: 'Good until', cell: (row) => <RelativeTime at={row.expiresAt} /> },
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
      <CardTitle component="h2">Grants for scripts</CardTitle>
      <CardBody>
        <Content component="p">
          Privileged and irreversible operations need re-authentication. A grant lets a script run one kind of
          operation a limited number of times, without signing in.
        </Content>
        {may('grants.create') && <Button onClick={() => setIsMaking(true)}>Make a grant</Button>}
        <FailureAlert error={grants.error} onRetry={() => void grants.refetch()} />
        {grants.data && (
          <DataTable
            label="Grants"
            columns={columns}
            rows={grants.data}
            rowKey={(row) => row.id}
            {...(may('grants.revoke')
              ? {
                  actions: (row: GrantView) =>
                    (row.used < row.uses && row.expiresAt > now) || row.invitations > 0
                      ? [{ title: 'Revoke…', onClick: () => setRevoking(row) }]
                      : [],
                }
              : {})}
            empty={{ title: 'No grant', body: 'Grants are listed here until 30 days after their end.' }}
          />
        )}
      </CardBody>
      {isMaking && <GrantDialog onClose={() => setIsMaking(false)} />}
      {revoking !== null && (
        <ConfirmDialog
          isDanger
          title="Revoke this grant?"
          confirm="Revoke"
          run={async () => {
            await api.grants.revoke.mutate({ id: revoking.id })
            await refreshGrants()
          }}
          onClose={() => setRevoking(null)}
        >
          “{revoking.title}”: its code is of no use from then on
          {revoking.invitations > 0 && ', nor are the open invitations that were made with it'}.
        </ConfirmDialog>
      )}
    </Card>
  )
}
