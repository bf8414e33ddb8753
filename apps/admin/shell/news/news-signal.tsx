'use client'
import { t } from '@lingui/core/macro'
import { usePathname } from 'next/navigation'
import { useContext, useEffect, useEffectEvent } from 'react'
import { confirmLeave } from '../../components/dialogs/unsaved-changes.ts'
import { useToasts } from '../../components/notice/toasts.tsx'
import { useUrgentCount } from '../../features/messaging/urgent/use-urgent.ts'
import { useRouter } from '../../lib/failover/use-router.ts'
import { paths } from '../../lib/paths.ts'
import { markTitle } from '../../lib/title-mark.ts'
import { channelTitle } from '../../live/channels/channel-looks.tsx'
import { allUnread } from '../../live/channels/counts.ts'
import { flagsOf, isOneToOne } from '../../live/channels/preferences.ts'
import { unreadText } from '../../live/channels/unread.ts'
import { announceMessage } from '../../live/notifications/system-notifications.ts'
import { announceFocus } from '../../live/notifications/tabs.ts'
import { MessagingContext, useIsWatched, useLiveOr } from '../../live/use-messaging.tsx'
import { type NewMessage, watchNewMessages } from './new-messages.ts'

/** Signals new messages on every page: in the title, on the app's icon, and by a sound, a toast or a system notification. */
export function NewsSignal() {
  const router = useRouter()
  const toasts = useToasts()
  const isAtMessages = usePathname().startsWith(paths.messages())
  const messaging = useContext(MessagingContext)
  const isWatched = useIsWatched()
  const unread = useLiveOr(0, allUnread)
  const mark = useUrgentCount() > 0 ? t`Urgent` : unreadText(unread)
  const mutedUrgent = useUrgentCount((id) => messaging !== null && flagsOf(messaging.state, id).isMuted)
  const badge = unread + mutedUrgent
  useEffect(() => markTitle(mark), [mark])
  useEffect(() => setAppBadge(badge), [badge])
  useEffect(() => () => setAppBadge(0), [])
  useEffect(() => (isWatched ? announceFocus() : undefined), [isWatched])
  const announce = useEffectEvent((message: NewMessage) => {
    const { channel, seq, target, isMention, isHighPriority } = message
    // A queued message has no read receipt that would tell that it is on the screen.
    const isOpen = isAtMessages && new URLSearchParams(window.location.search).get('id') === channel.id
    if (seq === null && isOpen && isWatched) return
    const { title, text } = newsText(message)
    const url = seq === null ? paths.messages(channel.id) : paths.message(channel.id, target ?? seq)
    const onOpen = () => confirmLeave(() => router.push(url))
    void announceMessage({ title, text, tag: channel.id, url, onOpen })
    const isImportant = channel.kind === 'direct' || isMention || isHighPriority
    if (document.hasFocus() && !isAtMessages && isImportant) toasts.info(title, text)
  })
  useEffect(
    () => (messaging ? watchNewMessages(messaging, (message) => announce(message)) : undefined),
    [messaging],
  )
  return null
}

/** The count on the icon of the installed app; 0 removes it. */
function setAppBadge(count: number): void {
  navigator.setAppBadge?.(count).catch(() => {})
}

/** Without the message's text: others may see the screen. */
function newsText({ channel, isMention }: NewMessage) {
  const name = channelTitle(channel)
  return {
    title: isMention ? t`New mention` : t`New message`,
    text: isOneToOne(channel) ? t`From ${name}` : t`In ${name}`,
  }
}
