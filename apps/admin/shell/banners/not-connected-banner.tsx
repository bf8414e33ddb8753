'use client'
import { t } from '@lingui/core/macro'
import { useContext } from 'react'
import { OtherNodesLinks } from '../../components/failures/other-nodes-links.tsx'
import { useNow } from '../../components/hooks/use-now.ts'
import { useSettled } from '../../components/hooks/use-settled.ts'
import { Notice, NoticeButton } from '../../components/notice/notice.tsx'
import { clockOffsetMs } from '../../lib/clock.ts'
import { probeNow, useReachability } from '../../lib/connection/reachability.ts'
import { formatDuration } from '../../lib/format.ts'
import { useIsOutboxDurable } from '../../live/outbox/use-outbox.ts'
import { MessagingContext, useLiveOr } from '../../live/use-messaging.tsx'

/** A connection that returns within this time is not worth a banner. */
export const quietMs = 1_500
const savingMs = 300

/** The chat's notice for a node that does not respond. */
export function NotConnectedBanner() {
  const link = useLiveOr(null, (state) => state.link)
  const node = useReachability()
  const isDown = link?.state === 'waiting' || (!node.reachable && link?.state !== 'live')
  return isDown && <Message since={link?.since ?? node.since ?? 0} />
}

function Message({ since }: { since: number }) {
  const messaging = useContext(MessagingContext)
  // Each letter of a draft is unsaved for a moment.
  const isStored = useSettled(useIsOutboxDurable(), savingMs)
  const downMs = useNow() - clockOffsetMs() - since
  if (downMs < quietMs) return null
  const retry = () => {
    probeNow()
    messaging?.retryNow()
  }
  return (
    <Notice
      kind="reconnecting"
      title={
        <span aria-live="off">{t`Not connected for ${{ duration: formatDuration(downMs) }}; retrying`}</span>
      }
      actions={<NoticeButton onClick={retry}>{t`Retry now`}</NoticeButton>}
    >
      {isStored
        ? t`You are offline. New messages are saved on this device.`
        : t`You are offline. Keep this tab open until your messages are sent.`}{' '}
      <OtherNodesLinks reason="away" />
    </Notice>
  )
}
