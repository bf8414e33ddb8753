'use client'

import type { Alert as NodeAlert } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, AlertGroup, Card, CardBody, Flex, FlexItem, Icon, Title } from '@patternfly/react-core'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { HelpLink } from '../../components/help-link.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { clockOffsetMs } from '../../lib/clock.ts'
import { formatDuration } from '../../lib/format.ts'
import { alertHelp, alertTable } from '../../lib/help.ts'

interface OverviewHealthProps {
  alerts: NodeAlert[]
  isStale: boolean
  lastAt: number | null
}

/** A clock further off than this makes times in messages and logs misleading. */
const tolerableOffsetMs = 60_000
const variants = { alert: 'danger', warning: 'warning', info: 'info' } as const

/** One sentence on how the node is, then each thing that needs attention, the gravest first. */
export function OverviewHealth({ alerts, isStale, lastAt }: OverviewHealthProps) {
  const offset = clockOffsetMs()
  const difference = formatDuration(Math.abs(offset))
  const grave = alerts.filter((alert) => alert.level === 'alert').length
  const warnings = alerts.filter((alert) => alert.level === 'warning').length
  const summary =
    alerts.length > 0
      ? t`Each alert describes the problem and how to fix it.`
      : t`No problems. Updated every second.`
  const state =
    isStale || lastAt === null
      ? ({ look: 'warning', icon: ExclamationTriangleIcon, text: t`No response from the node` } as const)
      : grave > 0
        ? ({
            look: 'danger',
            icon: ExclamationCircleIcon,
            text: plural(grave, {
              one: '# alert needs immediate action',
              other: '# alerts need immediate action',
            }),
          } as const)
        : warnings > 0
          ? ({
              look: 'warning',
              icon: ExclamationTriangleIcon,
              text: plural(warnings, { one: '# warning', other: '# warnings' }),
            } as const)
          : ({ look: 'success', icon: CheckCircleIcon, text: t`Healthy` } as const)
  return (
    <Card isCompact className="hf-health" data-state={state.look}>
      <CardBody>
        <Flex alignItems={{ default: 'alignItemsCenter' }} flexWrap={{ default: 'nowrap' }}>
          <Icon size="xl" status={state.look}>
            <state.icon />
          </Icon>
          <FlexItem className="hf-shrink">
            <Title headingLevel="h2" size="lg">
              {state.text}
            </Title>
            <p className="hf-subtle">
              {isStale || lastAt === null ? (
                <Trans>
                  Last update: <RelativeTime at={lastAt} />. This page may be out of date.
                </Trans>
              ) : (
                summary
              )}
            </p>
          </FlexItem>
        </Flex>
        {(alerts.length > 0 || Math.abs(offset) > tolerableOffsetMs) && (
          <AlertGroup className="hf-gap-above" aria-label={t`Alerts`}>
            {alerts.map((alert) => (
              <Alert
                key={alert.code}
                variant={variants[alert.level]}
                isInline
                component="h3"
                title={alert.message}
              >
                <span className="hf-subtle">
                  <Trans>
                    Raised <RelativeTime at={alert.since} />
                  </Trans>{' '}
                  · {alert.code}
                </span>{' '}
                <HelpLink section={alertHelp[alert.code] ?? alertTable}>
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
      </CardBody>
    </Card>
  )
}
