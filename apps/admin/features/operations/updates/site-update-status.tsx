'use client'

import type { SiteUpdateView, SiteView } from '@holdfast/api/contract/site-updates'
import { sizeText } from '@holdfast/api/contract/size-text'
import { plural, t } from '@lingui/core/macro'
import { Progress } from '@patternfly/react-core'
import { StatusLabel } from '../../../components/status-label.tsx'

/** A site's latest update, or the reason why it gets none. */
export function SiteUpdateStatus({ site, storedVersion }: { site: SiteView; storedVersion: string | null }) {
  const { update, unsupported } = site
  if (unsupported !== null) return <span className="hf-subtle">{unsupported}</span>
  if (update?.state === 'sending') return <Transfer update={update} isConnected={site.isConnected} />
  const isOver = update === null || update.state === 'cancelled' || update.state === 'updated'
  const needsStored = storedVersion !== null && storedVersion !== site.version
  if (isOver && needsStored)
    return (
      <span className="hf-subtle">
        {site.whyNotSend ?? t`${{ version: storedVersion }} has not been sent`}
      </span>
    )
  if (update === null) return null
  const { version, reason } = update
  const [status, text] = (
    {
      ready: ['info', t`${version} is ready to install`],
      requested: ['info', t`Installing ${version}`],
      installing: ['info', t`Installing ${version}`],
      updated: ['done', t`Updated to ${version}`],
      'rolled-back': ['alert', t`${version} was rolled back`],
      failed: ['alert', t`Update to ${version} failed`],
      cancelled: ['archived', t`Update to ${version} cancelled`],
    } as const
  )[update.state]
  const detail = update.state === 'ready' ? (site.whyNotInstall ?? reason) : reason
  return (
    <div>
      <StatusLabel status={status}>{text}</StatusLabel>
      {detail !== null && <div className="hf-subtle">{detail}</div>}
    </div>
  )
}

function Transfer({ update, isConnected }: { update: SiteUpdateView; isConnected: boolean }) {
  const { version, bytes, receivedBytes, minHoursLeft: hours } = update
  const [received, total] = [sizeText(receivedBytes), sizeText(bytes)]
  return (
    <div>
      <Progress
        size="sm"
        value={Math.floor((receivedBytes / bytes) * 100)}
        title={
          receivedBytes < bytes ? t`Sending ${version}: ${received} of ${total}` : t`Verifying the signature`
        }
      />
      {!isConnected && <div className="hf-subtle">{t`The transfer resumes when the link is up.`}</div>}
      {hours !== null && hours > 0 && (
        <div className="hf-subtle">
          {plural(hours, {
            one: 'At least # hour remains under the link’s file quota.',
            other: 'At least # hours remain under the link’s file quota.',
          })}
        </div>
      )}
    </div>
  )
}
