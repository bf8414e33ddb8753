'use client'
import { t } from '@lingui/core/macro'
import { useContext, useSyncExternalStore } from 'react'
import { OtherNodesLinks } from '../../../components/other-nodes-links.tsx'
import { useNow } from '../../../components/use-now.ts'
import { clockOffsetMs } from '../../../lib/clock.ts'
import { formatDuration } from '../../../lib/format.ts'
import { probeNow, reachability, subscribeReachability } from '../../../lib/reachability.ts'
import { MessagingContext, useLiveOr } from '../use-messaging.tsx'
import css from './offline.module.css'
import { useStoreStatus } from './use-offline-store.ts'

/** A connection that returns within this time is not worth a banner. */
export const quietMs = 1_500

/** The chat's one banner for a node that does not respond. It is above the sidebar too, which is all that a phone may show. */
export function NotConnectedBanner() {
  const link = useLiveOr(null, (state) => state.link)
  const node = useSyncExternalStore(subscribeReachability, reachability, reachability)
  const isDown = link?.state === 'waiting' || (!node.reachable && link?.state !== 'live')
  return <div aria-live="polite">{isDown && <Message since={link?.since ?? node.since ?? 0} />}</div>
}

function Message({ since }: { since: number }) {
  const messaging = useContext(MessagingContext)
  const isStored = useStoreStatus() === 'on'
  const downMs = useNow() - clockOffsetMs() - since
  if (downMs < quietMs) return null
  const retry = () => {
    probeNow()
    messaging?.retryNow()
  }
  return (
    <div className={css.banner}>
      <p>
        <strong aria-live="off">{t`Not connected for ${{ duration: formatDuration(downMs) }}; retrying`}</strong>{' '}
        <span>
          {isStored
            ? t`You are offline. New messages are saved on this device.`
            : t`You are offline. Keep this tab open until your messages are sent.`}
        </span>{' '}
        <OtherNodesLinks reason="away" />
      </p>
      <button type="button" onClick={retry}>{t`Retry now`}</button>
    </div>
  )
}
