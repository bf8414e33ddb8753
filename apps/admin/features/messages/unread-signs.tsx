'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { Badge, Button } from '@patternfly/react-core'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { BellSlashIcon } from '@patternfly/react-icons/dist/esm/icons/bell-slash-icon'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { usePathname, useRouter } from 'next/navigation'
import { useContext, useEffect, useSyncExternalStore } from 'react'
import { useToasts } from '../../components/toasts.tsx'
import { confirmLeave } from '../../components/unsaved-changes.ts'
import {
  desktopNotices,
  setDesktopNotices,
  showDesktopNotice,
  subscribeDesktopNotices,
} from '../../lib/desktop-notices.ts'
import { paths } from '../../lib/paths.ts'
import { markTitle } from '../../lib/title-mark.ts'
import { channelTitle } from './channel-looks.tsx'
import { allUnread, unreadText } from './live-state.ts'
import { ToolButton } from './tool-button.tsx'
import { useUrgentCount } from './urgent/use-urgent.ts'
import { MessagingContext, useLiveOr } from './use-messaging.tsx'

/** A message that is read within this, here, in another tab or on the phone, is no news. */
const settleMs = 1_000

const useUnread = () => {
  const unread = useLiveOr(0, allUnread)
  const text = unreadText(unread)
  const count = text ?? '0'
  return {
    text,
    noun: plural(unread, { one: 'unread message', other: 'unread messages' }),
    label: plural(unread, { one: `${count} unread message`, other: `${count} unread messages` }),
  }
}

/** How many messages are unread, beside the entry of the menu. */
export function UnreadBadge() {
  const { text, noun } = useUnread()
  return text === null ? null : <Badge screenReaderText={` ${noun}`}>{text}</Badge>
}

/** The same in the masthead, where the menu is folded away. */
export function UnreadButton() {
  const router = useRouter()
  const { text, label } = useUnread()
  if (text === null) return null
  return (
    <Button
      variant="plain"
      className="hf-unread"
      icon={<CommentsIcon />}
      aria-label={label}
      onClick={() => confirmLeave(() => router.push(paths.messages()))}
    >
      {text}
    </Button>
  )
}

/** Tells people who look elsewhere of new messages: in the title, in the page, or by a notice of the desktop. */
export function NewsSignal() {
  const router = useRouter()
  const toasts = useToasts()
  const isAtMessages = usePathname().startsWith(paths.messages())
  const messaging = useContext(MessagingContext)
  const { text } = useUnread()
  const news = useLiveOr(null, (state) => state.news)
  const mark = useUrgentCount() > 0 ? t`Urgent` : text
  useEffect(() => markTitle(mark), [mark])
  // biome-ignore lint/correctness/useExhaustiveDependencies: told once, when it comes
  useEffect(() => {
    // UrgentAlert announces urgent messages.
    if (news === null || news.priority === 'urgent') return
    setTimeout(() => {
      const channel = messaging?.state.channels.get(news.channel)
      if (channel === undefined || channel.read >= news.seq) return
      const notice = newsText(channel)
      if (!document.hasFocus())
        showDesktopNotice({
          ...notice,
          about: channel.id,
          isUrgent: false,
          onOpen: () => confirmLeave(() => router.push(paths.message(channel.id, news.seq))),
        })
      else if (!isAtMessages && (channel.kind === 'direct' || news.priority !== undefined))
        toasts.info(notice.title, notice.text)
    }, settleMs)
  }, [news])
  return null
}

/** Without what was said: others may see the screen. */
function newsText(channel: ChannelState) {
  const name = channelTitle(channel)
  return {
    title: t`New message`,
    text: channel.kind === 'direct' ? t`From ${name}` : t`In ${name}`,
  }
}

/** Turns the notices of the desktop on and off; nothing where the browser has none. */
export function NoticesButton() {
  const toasts = useToasts()
  const state = useSyncExternalStore(subscribeDesktopNotices, desktopNotices, () => 'impossible' as const)
  if (state === 'impossible') return null
  const isOn = state === 'on'
  const turn = async () => {
    if (await setDesktopNotices(!isOn)) return
    toasts.info(
      t`The browser is blocking notifications`,
      t`Allow notifications for this address in the browser’s settings, then turn them on here.`,
    )
  }
  return (
    <ToolButton
      label={isOn ? t`Turn off desktop notifications` : t`Turn on desktop notifications`}
      icon={isOn ? <BellIcon /> : <BellSlashIcon />}
      tabIndex={0}
      onClick={() => void turn()}
    />
  )
}
