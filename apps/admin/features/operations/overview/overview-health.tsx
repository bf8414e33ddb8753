'use client'

import type { Alert as NodeAlert } from '@holdfast/api/contract/overview'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, AlertGroup, Card, CardBody, Flex, FlexItem, Icon, Title } from '@patternfly/react-core'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import type { ReactNode } from 'react'
import { Link } from '../../../components/link.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { clockOffsetMs } from '../../../lib/clock.ts'
import { formatDuration } from '../../../lib/format.ts'
import { alertHelp, alertTable } from '../../../lib/help.ts'
import { paths } from '../../../lib/paths.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import type { Verdict } from './verdict.ts'

interface OverviewHealthProps {
  verdict: Verdict
  /** `node` is set for the alerts of other nodes. */
  alerts: (NodeAlert & { node?: string })[]
  isStale: boolean
  lastAt: number | null
  /** Shown between the headline and the alerts. */
  children: ReactNode
}

/** A clock further off than this makes times in messages and logs misleading. */
const tolerableOffsetMs = 60_000
const variants = { alert: 'danger', warning: 'warning', info: 'info' } as const
const icons = { success: CheckCircleIcon, warning: ExclamationTriangleIcon, danger: ExclamationCircleIcon }
/** More would push the tiles out of view. */
const alertsShown = 3

/** The headline of the status board, then the most severe open alerts. */
export function OverviewHealth({ verdict, alerts, isStale, lastAt, children }: OverviewHealthProps) {
  const offset = clockOffsetMs()
  const difference = formatDuration(Math.abs(offset))
  const isSilent = isStale || lastAt === null
  const look = isSilent ? 'warning' : verdict.look
  const StateIcon = icons[look]
  return (
    <Card isCompact className="hf-health" data-state={look}>
      <CardBody>
        <Flex alignItems={{ default: 'alignItemsCenter' }} flexWrap={{ default: 'nowrap' }}>
          <Icon size="xl" status={look}>
            <StateIcon />
          </Icon>
          <FlexItem className="hf-shrink">
            <Title headingLevel="h2" size="lg">
              {isSilent ? t`No response from the node` : verdict.title}
            </Title>
            <p className="hf-subtle">
              {isSilent ? (
                <Trans>
                  Last update: <RelativeTime at={lastAt} />. This page may be out of date.
                </Trans>
              ) : (
                verdict.text
              )}
            </p>
          </FlexItem>
        </Flex>
        {children}
        {(alerts.length > 0 || Math.abs(offset) > tolerableOffsetMs) && (
          <AlertGroup className="hf-gap-above" aria-label={t`Alerts`}>
            {alerts.slice(0, alertsShown).map((alert) => (
              <Alert
                key={`${alert.node} ${alert.code}`}
                variant={variants[alert.level]}
                isInline
                component="h3"
                title={<RenderedText text={alert.text ?? alert.message} />}
              >
                <span className="hf-subtle">
                  <Trans>
                    Raised <RelativeTime at={alert.since} />
                  </Trans>{' '}
                  · {alert.node === undefined ? alert.code : `${alert.node} · ${alert.code}`}
                </span>{' '}
                <HelpLink section={alertHelp[alert.code.split(':')[0] ?? ''] ?? alertTable}>
                  <Trans>How to fix this</Trans>
                </HelpLink>
              </Alert>
            ))}
            {Math.abs(offset) > tolerableOffsetMs && (
              <Alert
                variant="info"
                isInline
                component="h3"
                title={
                  offset > 0
                    ? t`This computer’s clock is ${difference} behind the node’s`
                    : t`This computer’s clock is ${difference} ahead of the node’s`
                }
              >
                <Trans>
                  Relative times on these pages use the node’s clock. Correct whichever clock is wrong.
                </Trans>
              </Alert>
            )}
          </AlertGroup>
        )}
        {alerts.length > alertsShown && (
          <p className="hf-gap-above">
            <Link href={paths.alerts()}>{t`Show all ${{ count: alerts.length }} alerts`}</Link>
          </p>
        )}
      </CardBody>
    </Card>
  )
}
