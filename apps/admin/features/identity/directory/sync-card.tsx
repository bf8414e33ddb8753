'use client'

import { isLargeSuspension, type LdapSyncReport, type LdapSyncStatus } from '@holdfast/api/contract/ldap-sync'
import { t } from '@lingui/core/macro'
import { Alert, Button, Flex, Stack } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { formatDateTime, formatNumber } from '../../../lib/format.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { LinkAllDialog } from '../people/identities/link-all-dialog.tsx'
import { ReconnectDialog } from './reconnect-dialog.tsx'
import { holdText, ResultDialog, ReviewDialog, reconnectText } from './sync-dialogs.tsx'
import { countsText } from './sync-report.tsx'

const factsOf = ({ accounts, last, nextAt, isRunning }: LdapSyncStatus) => [
  { term: t`Active accounts`, value: formatNumber(accounts) },
  { term: t`Directory users`, value: last && formatNumber(last.directoryUsers) },
  { term: t`Last sync`, value: last === null ? t`Never` : formatDateTime(last.at) },
  { term: t`Result`, value: last && countsText(last.counts) },
  {
    term: t`Next sync`,
    value: isRunning ? t`Running now` : nextAt === null ? t`Not scheduled` : formatDateTime(nextAt),
  },
]

export function SyncCard() {
  const mayRun = useAllowed()('ldapSync.run')
  const toasts = useToasts()
  const query = useQuery(trpc.ldapSync.status.queryOptions())
  const status = query.data
  const [dialog, setDialog] = useState<'review' | 'link' | 'reconnect' | LdapSyncReport | null>(null)
  const close = () => setDialog(null)
  const show = (report: LdapSyncReport) => {
    if (report.outcome === 'held') return setDialog('review')
    if (report.changes.length > 0) return setDialog(report)
    close()
    toasts.success(t`Sync finished`, t`No changes`)
  }
  const run = useMutation({
    mutationFn: () => api.ldapSync.run.mutate({}),
    onSuccess: show,
  })
  const reconnectable = status?.hold?.reconnectable
  const isRunErrorShown = run.error !== null && run.error.message === status?.failure?.message
  return (
    <TitledCard title={t`Sync`} role="region" aria-label={t`Sync`}>
      <Stack hasGutter>
        <QueryState query={query} loading={t`Loading`} height="5rem" />
        {status?.hold && (
          <Alert variant="warning" isInline component="p" title={t`The sync needs an owner’s confirmation`}>
            {holdText(status.hold)}{' '}
            {isLargeSuspension(status.hold)
              ? t`No sync has been applied since ${{ time: formatDateTime(status.hold.since) }}.`
              : t`Only suspensions have been applied since ${{ time: formatDateTime(status.hold.since) }}.`}
            {reconnectable !== undefined && <p>{reconnectText(reconnectable)}</p>}
          </Alert>
        )}
        {status?.failure && (
          <Alert
            variant="danger"
            isInline
            role="alert"
            component="p"
            title={t`The sync has been failing since ${{ time: formatDateTime(status.failure.since) }}`}
          >
            <RenderedText text={status.failure.text ?? status.failure.message} />
          </Alert>
        )}
        {status && <Facts label={t`Sync status`} facts={factsOf(status)} />}
        {!isRunErrorShown && <FailureAlert error={run.error} />}
        {mayRun && (
          <Flex gap={{ default: 'gapSm' }}>
            {!status?.hold && (
              <BusyButton variant="secondary" isBusy={run.isPending} onClick={() => run.mutate()}>
                {t`Sync now`}
              </BusyButton>
            )}
            <Button
              variant={status?.hold && !reconnectable ? 'primary' : 'secondary'}
              onClick={() => {
                run.reset()
                setDialog('review')
              }}
            >
              {t`Review sync…`}
            </Button>
            <Button variant="secondary" onClick={() => setDialog('link')}>{t`Link accounts…`}</Button>
            <Button variant={reconnectable ? 'primary' : 'secondary'} onClick={() => setDialog('reconnect')}>
              {t`Reconnect accounts…`}
            </Button>
          </Flex>
        )}
      </Stack>
      {dialog === 'review' && (
        <ReviewDialog onApplied={show} onReconnect={() => setDialog('reconnect')} onClose={close} />
      )}
      {dialog === 'reconnect' && <ReconnectDialog onSynced={show} onClose={close} />}
      {dialog === 'link' && <LinkAllDialog providers={['ldap']} onClose={close} />}
      {typeof dialog === 'object' && dialog !== null && <ResultDialog report={dialog} onClose={close} />}
    </TitledCard>
  )
}
