'use client'

import { type PagerSite, type PagerView, pagerOfflineAlertMinutes } from '@holdfast/api/contract/pagers'
import { t } from '@lingui/core/macro'
import { Alert, Button } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { formatDuration } from '../../../lib/format.ts'
import css from './pagers.module.css'

type Pager = Pick<PagerView, 'id' | 'status' | 'sites' | 'offlineAlertMinutes'>

/** The cases in which a pager does not ring: an outage of its site, and a phone without a network. */
export function PagerCoverage({ pager }: { pager: Pager }) {
  return (
    <div className={css.coverage}>
      {pager.sites?.map((site) => (
        <SiteWarning key={site.name} site={site} />
      ))}
      {pager.status === 'approved' && pager.offlineAlertMinutes !== undefined && (
        <OfflineAlert pager={pager} />
      )}
    </div>
  )
}

function SiteWarning({ site: { name, unreplicated, unreplicatedCount } }: { site: PagerSite }) {
  const rest = unreplicatedCount > unreplicated.length ? ', …' : ''
  const channels = unreplicated.map((each) => `#${each}`).join(', ') + rest
  return (
    <Alert
      isInline
      isPlain
      component="p"
      variant={unreplicatedCount > 0 ? 'warning' : 'info'}
      title={t`While the link of ${name} is down, only messages sent at that site ring.`}
    >
      {unreplicatedCount > 0 && t`These channels do not ring during an outage: ${channels}`}
    </Alert>
  )
}

function OfflineAlert({ pager: { id, offlineAlertMinutes } }: { pager: Pager }) {
  const enable = useMutation({
    mutationFn: () => api.pagers.enableOfflineAlert.mutate({ id }),
    onSuccess: () => queryClient.invalidateQueries(trpc.pagers.mine.pathFilter()),
  })
  const delay = formatDuration((offlineAlertMinutes ?? pagerOfflineAlertMinutes) * 60_000)
  if (offlineAlertMinutes !== null)
    return <p className="hf-subtle">{t`Staff are alerted when this phone is offline for ${delay}.`}</p>
  return (
    <div>
      <p className="hf-subtle">
        {t`The app does not warn when the phone has no network. For a duty phone, an offline alert tells staff after ${delay}. Only staff can turn it off.`}
      </p>
      <Button variant="link" isInline isDisabled={enable.isPending} onClick={() => enable.mutate()}>
        {t`Turn on offline alert`}
      </Button>
      <FailureAlert error={enable.error} />
    </div>
  )
}
