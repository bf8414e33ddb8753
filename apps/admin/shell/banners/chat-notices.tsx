'use client'
import { useContext } from 'react'
import { useIsPhone } from '../../components/hooks/use-media.ts'
import { BlockedHint } from '../../features/messaging/notifications/blocked-hint.tsx'
import { usePageQuery } from '../../lib/navigation/page-query.ts'
import { MessagingContext } from '../../live/use-messaging.tsx'
import { Banners } from './banners.tsx'
import { LinkNotice } from './connection-banner.tsx'
import { LostNotice } from './lost-banner.tsx'
import { NotConnectedBanner } from './not-connected-banner.tsx'
import { NotSentNotice } from './not-sent.tsx'
import { OfflineNotices } from './offline-notices.tsx'
import { UndeliveredBanner } from './undelivered.tsx'

/** All notices of the chat. They are above every screen, so no panel can cover them. */
export function ChatNotices() {
  const hasMessaging = useContext(MessagingContext) !== null
  const isPhone = useIsPhone()
  return (
    <Banners unreachable={<NotConnectedBanner />}>
      {hasMessaging && (
        <>
          <LinkNotice />
          <LostNotice />
          <NotSentNotice />
          <UndeliveredBanner />
          <OfflineNotices />
          {isPhone && <PhoneHint />}
        </>
      )}
    </Banners>
  )
}

/** A wide screen shows this hint in the sidebar. On a phone, it takes no room from a conversation. */
const PhoneHint = () => !usePageQuery().has('id') && <BlockedHint isNotice />
