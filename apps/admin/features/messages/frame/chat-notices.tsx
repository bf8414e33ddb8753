'use client'
import { useContext } from 'react'
import { useIsPhone } from '../../../components/use-media.ts'
import { usePageQuery } from '../../../lib/page-query.ts'
import { Banners } from '../../session/banners.tsx'
import { LinkNotice } from '../connection-banner.tsx'
import { LostNotice } from '../lost-banner.tsx'
import { BlockedHint } from '../notifications/blocked-hint.tsx'
import { NotConnectedBanner } from '../offline/not-connected-banner.tsx'
import { OfflineNotices } from '../offline/offline-notices.tsx'
import { SetAsideBanner } from '../set-aside.tsx'
import { MessagingContext } from '../use-messaging.tsx'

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
          <SetAsideBanner />
          <OfflineNotices />
          {isPhone && <PhoneHint />}
        </>
      )}
    </Banners>
  )
}

/** A wide screen shows this hint in the sidebar. On a phone, it takes no room from a conversation. */
const PhoneHint = () => !usePageQuery().has('id') && <BlockedHint isNotice />
