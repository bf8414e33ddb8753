'use client'

import type { PagerView } from '@holdfast/api/contract/pagers'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, Flex } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { lazy, useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { paths } from '../../../lib/paths.ts'
import { PagerCoverage } from './pager-coverage.tsx'
import { PagerStatus } from './pager-status.tsx'
import css from './pagers.module.css'

const ConnectPhoneDialog = lazy(() => import('./connect-phone-dialog.tsx'))

/** The user's own pagers, with their state. */
export function PagersCard() {
  const toasts = useToasts()
  const mine = useQuery(trpc.pagers.mine.queryOptions())
  const [isConnecting, setConnecting] = useState(false)
  const [removing, setRemoving] = useState<PagerView | null>(null)
  const pagers = mine.data ?? []
  return (
    <TitledCard title={t`Pagers`} className="hf-form-card">
      <Content component="p">
        <Trans>
          A pager is an Android phone with the ntfy app. It rings for alarms, urgent messages, direct messages
          and mentions, also while it is locked and without internet access. iPhones are not supported.
        </Trans>
      </Content>
      {mine.data === undefined && <FailureAlert error={mine.error} onRetry={() => void mine.refetch()} />}
      {pagers.length > 0 && (
        <ul className={css.list} aria-label={t`Pagers`}>
          {pagers.map((pager) => (
            <PagerRow key={pager.id} pager={pager} onRemove={() => setRemoving(pager)} />
          ))}
        </ul>
      )}
      <Flex className="hf-gap-above" alignItems={{ default: 'alignItemsCenter' }} gap={{ default: 'gapMd' }}>
        <Button variant="secondary" onClick={() => setConnecting(true)}>
          <Trans>Connect a phone</Trans>
        </Button>
        <a href={paths.manual('using/phone')} target="_blank" rel="noreferrer">
          <Trans>Help with pagers</Trans>
        </a>
      </Flex>
      {isConnecting && (
        <OnDemand onFailure={() => setConnecting(false)}>
          <ConnectPhoneDialog onClose={() => setConnecting(false)} />
        </OnDemand>
      )}
      {removing !== null && (
        <ConfirmDialog
          title={t`Remove “${{ name: removing.name }}”?`}
          confirm={t`Remove`}
          isDanger
          run={async () => {
            await api.pagers.remove.mutate({ id: removing.id })
            toasts.success(t`${{ name: removing.name }} removed`, t`The phone no longer rings.`)
            await mine.refetch()
          }}
          onClose={() => setRemoving(null)}
        >
          {t`The phone is disconnected immediately and no longer rings. Messages that it has received stay in the ntfy app until you unsubscribe there.`}
        </ConfirmDialog>
      )}
    </TitledCard>
  )
}

function PagerRow({ pager, onRemove }: { pager: PagerView; onRemove: () => void }) {
  const toasts = useToasts()
  const { id, name, status, approvalCode, isConnected, lastSeenAt } = pager
  const test = useMutation({
    mutationFn: () => api.pagers.test.mutate({ id }),
    onSuccess: () => toasts.success(t`Test sent`, t`The phone should ring now.`),
    onError: (error) => toasts.failure(failureOf(error)),
  })
  return (
    <li>
      <div className={css.name}>
        <bdi>{name}</bdi>
        <div className="hf-subtle">
          {status === 'pending' && (
            <Trans>
              Approval code: <span className={`hf-code ${css.code}`}>{approvalCode}</span>
            </Trans>
          )}
          {status === 'approved' && !isConnected && lastSeenAt !== null && (
            <Trans>
              Last seen <RelativeTime at={lastSeenAt} />
            </Trans>
          )}
        </div>
      </div>
      <PagerStatus pager={pager} />
      <div className={css.actions}>
        <Button
          variant="link"
          aria-label={t`Ring ${name}`}
          isDisabled={!isConnected || test.isPending}
          onClick={() => test.mutate()}
        >
          <Trans>Ring</Trans>
        </Button>
        <Button variant="link" isDanger aria-label={t`Remove ${name}`} onClick={onRemove}>
          <Trans>Remove</Trans>
        </Button>
      </div>
      <PagerCoverage pager={pager} />
    </li>
  )
}
