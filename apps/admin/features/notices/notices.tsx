'use client'

import { allowed, type Role } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  EmptyState,
  Flex,
  NotificationBadge,
  NotificationDrawer,
  NotificationDrawerBody,
  NotificationDrawerHeader,
  NotificationDrawerList,
  NotificationDrawerListItem,
  NotificationDrawerListItemBody,
  NotificationDrawerListItemHeader,
} from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { useOverlay } from '../../components/overlays.ts'
import { RelativeTime } from '../../components/relative-time.tsx'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { paths } from '../../lib/paths.ts'
import { useAlerts } from '../alerts/use-alerts.ts'
import { InboxItems } from './inbox-items.tsx'
import { noticeText } from './notice-text.ts'

/** A notice shows within this on a page that stays open. */
const refetchMs = 30_000

/** An unseen account notice counts on the bell for this long. */
const freshMs = 3 * 24 * 3_600_000

interface NoticesOptions {
  isSignedIn: boolean
  /** Null while the session may only enrol a device or add a second factor. */
  role: Role | null
  onOpen: (path: string) => void
}

interface Notices {
  badge: ReactNode
  /** Null while it is closed. */
  drawer: ReactNode
}

/** The inbox of alerts, approvals and account notices: a badge for the masthead, and the list behind it. */
export function useNotices({ isSignedIn, role, onOpen }: NoticesOptions): Notices {
  const [isOpen, setIsOpen] = useState(false)
  const list = useQuery({
    ...trpc.notices.list.queryOptions(undefined, { refetchInterval: refetchMs }),
    enabled: isSignedIn,
  })
  const isStaff = isSignedIn && allowed('alerts.list', role)
  const inbox = useAlerts({ enabled: isStaff })
  const alerts = inbox.data?.alerts.filter(({ mutedUntil }) => mutedUntil === null) ?? []
  const approvals = inbox.data?.approvals ?? []
  const notices = list.data ?? []
  const unseen = notices.filter(({ isSeen }) => !isSeen).length
  const fresh = notices.filter(({ isSeen, at }) => !isSeen && list.dataUpdatedAt - at < freshMs).length
  const count = fresh + approvals.length + alerts.filter(({ level }) => level !== 'info').length
  const isSevere = alerts.some(({ level }) => level === 'alert')
  const close = () => {
    setIsOpen(false)
    const [newest] = notices
    if (newest === undefined || unseen === 0) return
    // A notice that could not be marked is shown again, which does no harm.
    void api.notices.seen
      .mutate({ upTo: newest.id })
      .then(() => queryClient.invalidateQueries(trpc.notices.list.pathFilter()))
      .catch(() => {})
  }
  const show = () => {
    setIsOpen(true)
    if (isStaff) void inbox.refetch()
  }
  const open = (path: string) => {
    close()
    onOpen(path)
  }
  useOverlay(isOpen, close)
  const badge = (
    <NotificationBadge
      variant={isSevere ? 'attention' : count > 0 ? 'unread' : 'read'}
      count={count}
      isExpanded={isOpen}
      aria-label={count > 0 ? t`Notifications, ${count} new` : t`Notifications`}
      onClick={() => (isOpen ? close() : show())}
    />
  )
  if (!isOpen) return { badge, drawer: null }
  const drawer = (
    <NotificationDrawer>
      <NotificationDrawerHeader title={t`Inbox`} onClose={close}>
        <Flex columnGap={{ default: 'columnGapMd' }}>
          {isStaff && (
            <Button variant="link" isInline onClick={() => open(paths.alerts())}>
              <Trans>All alerts</Trans>
            </Button>
          )}
          <Button variant="link" isInline onClick={() => open(paths.settings('account'))}>
            <Trans>Sessions and password</Trans>
          </Button>
        </Flex>
      </NotificationDrawerHeader>
      <NotificationDrawerBody>
        <FailureAlert error={inbox.error} />
        {role !== null && <InboxItems alerts={alerts} approvals={approvals} role={role} onOpen={open} />}
        {notices.length + alerts.length + approvals.length === 0 && (
          <EmptyState headingLevel="h2" titleText={t`No notifications`} variant="sm">
            <Trans>Sign-ins from new locations, new devices and password resets appear here.</Trans>
          </EmptyState>
        )}
        <NotificationDrawerList aria-label={t`Account notifications`}>
          {notices.map((notice) => {
            const { title, text } = noticeText(notice)
            return (
              <NotificationDrawerListItem
                key={notice.id}
                variant="warning"
                isRead={notice.isSeen}
                isHoverable={false}
              >
                <NotificationDrawerListItemHeader variant="warning" title={title} headingLevel="h2" />
                <NotificationDrawerListItemBody timestamp={<RelativeTime at={notice.at} />}>
                  <span dir="auto">{text}</span>
                </NotificationDrawerListItemBody>
              </NotificationDrawerListItem>
            )
          })}
        </NotificationDrawerList>
      </NotificationDrawerBody>
    </NotificationDrawer>
  )
  return { badge, drawer }
}
