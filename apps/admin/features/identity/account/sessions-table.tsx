'use client'

import type { SessionView } from '@holdfast/api/contract/auth'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Label, Tooltip } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { describeUserAgent } from '../../../lib/user-agent.ts'
import { RenewDialog } from '../sign-in/renew-dialog.tsx'

/** Every place where one is signed in, with a way to renew this session and to end each other one. */
export function SessionsTable() {
  const toasts = useToasts()
  const sessions = useQuery(trpc.auth.sessions.queryOptions())
  const [ending, setEnding] = useState<SessionView | null>(null)
  const [isRenewing, setIsRenewing] = useState(false)
  const columns: Column<SessionView>[] = [
    {
      key: 'program',
      title: t`Client`,
      cell: (row) => (
        <>
          <Tooltip content={row.userAgent || t`The client sent no user agent`}>
            <span>{describeUserAgent(row.userAgent)}</span>
          </Tooltip>{' '}
          {row.current && (
            <Label isCompact color="blue">
              <Trans>current</Trans>
            </Label>
          )}
        </>
      ),
      sort: (row) => describeUserAgent(row.userAgent),
    },
    {
      key: 'device',
      title: t`Device`,
      cell: (row) =>
        row.deviceName ?? (
          <span className="hf-subtle">
            <Trans>not enrolled</Trans>
          </span>
        ),
      sort: (row) => row.deviceName,
      modifier: 'breakWord',
    },
    { key: 'remote', title: t`Address`, cell: (row) => <span className="hf-code">{row.remote}</span> },
    {
      key: 'created',
      title: t`Signed in`,
      cell: (row) => <RelativeTime at={row.createdAt} />,
      sort: (row) => row.createdAt,
    },
    {
      key: 'expires',
      title: t`Expires`,
      cell: (row) => <RelativeTime at={row.expiresAt} />,
      sort: (row) => row.expiresAt,
    },
    {
      key: 'end',
      title: t`End session`,
      isTitleHidden: true,
      cell: (row) =>
        row.current ? (
          <Button variant="link" isInline aria-label={t`Renew session`} onClick={() => setIsRenewing(true)}>
            <Trans>Renew</Trans>
          </Button>
        ) : (
          <Button
            variant="link"
            isInline
            isDanger
            aria-label={t`End the session of ${{ client: describeUserAgent(row.userAgent) }} at ${{ address: row.remote }}`}
            onClick={() => setEnding(row)}
          >
            <Trans>End</Trans>
          </Button>
        ),
    },
  ]
  return (
    <>
      <DataTable
        label={t`Sessions`}
        columns={columns}
        rows={sessions.data}
        rowKey={(row) => row.id}
        error={sessions.data === undefined ? sessions.error : null}
        onRetry={() => void sessions.refetch()}
        initialSort={{ key: 'created', direction: 'desc' }}
        empty={{ title: t`No sessions`, body: t`You are not signed in anywhere.` }}
      />
      {isRenewing && <RenewDialog onClose={() => setIsRenewing(false)} />}
      {ending !== null && (
        <ConfirmDialog
          title={t`End this session?`}
          confirm={t`End session`}
          isDanger
          run={async () => {
            await api.auth.endSession.mutate({ id: ending.id })
            toasts.success(t`Session ended`, t`That browser or program is signed out.`)
            void queryClient.invalidateQueries(trpc.auth.sessions.pathFilter())
          }}
          onClose={() => setEnding(null)}
        >
          {t`${{ client: describeUserAgent(ending.userAgent) }} at ${{ address: ending.remote }} will be signed out immediately and must sign in again.`}
        </ConfirmDialog>
      )}
    </>
  )
}
