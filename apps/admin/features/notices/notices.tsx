'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  EmptyState,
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
import { useOverlay } from '../../components/overlays.ts'
import { RelativeTime } from '../../components/relative-time.tsx'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { noticeText } from './notice-text.ts'

/** A notice shows within this on a page that stays open. */
const refetchMs = 30_000

interface Notices {
  badge: ReactNode
  /** Null while it is closed. */
  drawer: ReactNode
}

/** What somebody else may have done with one's account: a badge for the masthead, and the list behind it. */
export function useNotices(options: { isSignedIn: boolean; onSessions: () => void }): Notices {
  const [isOpen, setIsOpen] = useState(false)
  const list = useQuery({
    ...trpc.notices.list.queryOptions(undefined, { refetchInterval: refetchMs }),
    enabled: options.isSignedIn,
  })
  const notices = list.data ?? []
  const unseen = notices.filter(({ isSeen }) => !isSeen).length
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
  useOverlay(isOpen, close)
  const badge = (
    <NotificationBadge
      variant={unseen > 0 ? 'unread' : 'read'}
      count={unseen}
      isExpanded={isOpen}
      aria-label={unseen > 0 ? t`Notifications, ${unseen} new` : t`Notifications`}
      onClick={() => (isOpen ? close() : setIsOpen(true))}
    />
  )
  if (!isOpen) return { badge, drawer: null }
  const drawer = (
    <NotificationDrawer>
      <NotificationDrawerHeader title={t`Your account`} onClose={close}>
        <Button
          variant="link"
          isInline
          onClick={() => {
            close()
            options.onSessions()
          }}
        >
          <Trans>Sessions and password</Trans>
        </Button>
      </NotificationDrawerHeader>
      <NotificationDrawerBody>
        {notices.length === 0 && (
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
