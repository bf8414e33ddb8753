'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  EmptyState,
  Flex,
  NotificationDrawer,
  NotificationDrawerBody,
  NotificationDrawerHeader,
  NotificationDrawerList,
  NotificationDrawerListItem,
  NotificationDrawerListItemBody,
  NotificationDrawerListItemHeader,
} from '@patternfly/react-core'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { paths } from '../../../lib/paths.ts'
import { noticeText } from '../../messaging/notices/notice-text.ts'
import css from './inbox.module.css'
import { InboxItems } from './inbox-items.tsx'
import type { useInbox } from './use-inbox.ts'

export function InboxDrawer({ inbox }: { inbox: ReturnType<typeof useInbox> }) {
  const { close, open, role, isStaff, notices, alerts, approvals } = inbox
  return (
    <NotificationDrawer>
      <NotificationDrawerHeader title={t`Inbox`} onClose={close} />
      <NotificationDrawerBody>
        <Flex className={css.links} columnGap={{ default: 'columnGapMd' }}>
          {isStaff && (
            <Button variant="link" isInline onClick={() => open(paths.alerts())}>
              <Trans>All alerts</Trans>
            </Button>
          )}
          <Button variant="link" isInline onClick={() => open(paths.account())}>
            <Trans>Sessions and password</Trans>
          </Button>
        </Flex>
        <FailureAlert error={inbox.error} />
        {role !== null && <InboxItems alerts={alerts} approvals={approvals} role={role} onOpen={open} />}
        {notices.length + alerts.length + approvals.length === 0 && (
          <EmptyState headingLevel="h2" titleText={t`Your inbox is empty`} variant="sm">
            <Trans>Sign-ins from new locations, new devices and password resets appear here.</Trans>
          </EmptyState>
        )}
        <NotificationDrawerList aria-label={t`Account notices`}>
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
}
