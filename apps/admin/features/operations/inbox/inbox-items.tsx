'use client'

import { alertKey, type NodeAlert, type PendingApproval } from '@holdfast/api/contract/alerts'
import type { Role } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import {
  Button,
  Flex,
  NotificationDrawerList,
  NotificationDrawerListItem,
  NotificationDrawerListItemBody,
  NotificationDrawerListItemHeader,
} from '@patternfly/react-core'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { RenderedText } from '../../../live/use-node-text.ts'
import { approvalLink, manualSectionOf, remedyOf } from '../alerts/remedy.ts'

/** System health lists the rest. */
const shownAlerts = 10

const variants = { alert: 'danger', warning: 'warning', info: 'info' } as const

interface InboxItemsProps {
  alerts: NodeAlert[]
  approvals: PendingApproval[]
  role: Role
  onOpen: (path: string) => void
}

/** Open alerts and pending approvals in the bell's drawer. */
export function InboxItems({ alerts, approvals, role, onOpen }: InboxItemsProps) {
  if (alerts.length + approvals.length === 0) return null
  return (
    <NotificationDrawerList aria-label={t`Alerts and approvals`}>
      {alerts.slice(0, shownAlerts).map((alert) => {
        const page = remedyOf(alert, role)
        const variant = variants[alert.level]
        return (
          <NotificationDrawerListItem key={alertKey(alert)} variant={variant} isHoverable={false}>
            <NotificationDrawerListItemHeader variant={variant} title={alert.node} headingLevel="h2" />
            <NotificationDrawerListItemBody timestamp={<RelativeTime at={alert.since} />}>
              <p>
                <RenderedText text={alert.text ?? alert.message} />
              </p>
              <Flex>
                {page !== null && (
                  <Button variant="link" isInline onClick={() => onOpen(page.path)}>
                    {page.label}
                  </Button>
                )}
                <HelpLink section={manualSectionOf(alert)}>{t`Manual`}</HelpLink>
              </Flex>
            </NotificationDrawerListItemBody>
          </NotificationDrawerListItem>
        )
      })}
      {approvals.map(approvalLink).map(({ label, path }) => (
        <NotificationDrawerListItem key={`${path} ${label}`} variant="info" isHoverable={false}>
          <NotificationDrawerListItemHeader variant="info" title={label} headingLevel="h2" />
          <NotificationDrawerListItemBody>
            <Button variant="link" isInline onClick={() => onOpen(path)}>{t`Review`}</Button>
          </NotificationDrawerListItemBody>
        </NotificationDrawerListItem>
      ))}
    </NotificationDrawerList>
  )
}
