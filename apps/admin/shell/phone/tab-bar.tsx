'use client'
import { t } from '@lingui/core/macro'
import { AtIcon } from '@patternfly/react-icons/dist/esm/icons/at-icon'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { UserClockIcon } from '@patternfly/react-icons/dist/esm/icons/user-clock-icon'
import { usePathname } from 'next/navigation'
import type { ReactNode } from 'react'
import { confirmLeave } from '../../components/dialogs/unsaved-changes.ts'
import { useIsPhone } from '../../components/hooks/use-media.ts'
import { useAlarmBadge } from '../../features/alarms/list/use-faults.ts'
import { useMentionCount } from '../../features/messaging/mentions/mention-counts.tsx'
import { useUrgentCount } from '../../features/messaging/urgent/use-urgent.ts'
import { useRouter } from '../../lib/failover/use-router.ts'
import { changeQuery, usePageQuery } from '../../lib/navigation/page-query.ts'
import { paths } from '../../lib/paths.ts'
import { allUnread } from '../../live/channels/counts.ts'
import { unreadText } from '../../live/channels/unread.ts'
import { useLiveOr } from '../../live/use-messaging.tsx'
import css from './tab-bar.module.css'

/** The bottom navigation of a phone, in the chat, Presence and My account. */
export const TabBar = () => useIsPhone() && <Tabs />

function Tabs() {
  const router = useRouter()
  const pathname = usePathname()
  const query = usePageQuery()
  const urgent = useUrgentCount(() => true)
  const unread = useLiveOr(0, (state) => allUnread(state))
  const alarms = useAlarmBadge()
  const mentions = useMentionCount()
  const chat = paths.messages()
  const current = pathname === chat ? (query.get('panel') ?? query.get('view') ?? 'chats') : pathname
  const to = (name: string, address: string) => ({
    isCurrent: name === current,
    onClick: () =>
      pathname === chat && address.startsWith(chat)
        ? changeQuery(address)
        : confirmLeave(() => router.push(address)),
  })
  return (
    <nav className={css.bar} aria-label={t`Main navigation`}>
      <Tab
        label={t`Chats`}
        icon={<CommentsIcon />}
        count={Math.max(unread, urgent)}
        isUrgent={urgent > 0}
        {...to('chats', chat)}
      />
      <Tab label={t`Alarms`} icon={<BellIcon />} {...alarms} isWarning {...to('alarms', paths.alarms())} />
      <Tab label={t`Duty`} icon={<UserClockIcon />} {...to('duty', paths.duty())} />
      <Tab
        label={t`Mentions`}
        icon={<AtIcon />}
        count={mentions}
        {...to('mentions', `${chat}?panel=mentions`)}
      />
    </nav>
  )
}

interface TabProps {
  label: string
  icon: ReactNode
  count?: number
  isUrgent?: boolean
  /** The count is amber unless it is urgent. */
  isWarning?: boolean
  isCurrent: boolean
  onClick: () => void
}

function Tab({ label, icon, count = 0, isUrgent, isWarning, isCurrent, onClick }: TabProps) {
  return (
    <button type="button" className={css.tab} aria-current={isCurrent && 'page'} onClick={onClick}>
      <span className={css.icon}>{icon}</span>
      <span className={css.label}>{label}</span>
      {count > 0 && (
        <span className={css.badge} data-urgent={isUrgent} data-warning={isWarning}>
          {unreadText(count)}
        </span>
      )}
    </button>
  )
}
