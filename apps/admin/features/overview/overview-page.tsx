'use client'

import type { Alert, StatusView } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import { PageSection, Skeleton, Stack, StackItem } from '@patternfly/react-core'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { StatusLabel } from '../../components/status-label.tsx'
import { useNow } from '../../components/use-now.ts'
import { formatDuration } from '../../lib/format.ts'
import { OverviewCharts } from './overview-charts.tsx'
import { OverviewFacts } from './overview-facts.tsx'
import { OverviewHealth } from './overview-health.tsx'
import { OverviewNextSteps } from './overview-next-steps.tsx'
import { useOverview } from './use-overview.ts'

/** How the node is: health first, then what it does right now, then what it is. */
export function OverviewPage() {
  const overview = useOverview()
  const { status, samples, lastAt, isStale } = overview
  const sample = samples.at(-1) ?? status?.sample
  return (
    <>
      <PageHeader
        title={t`Overview`}
        description={status === undefined ? t`Health and traffic of this node` : <Summary status={status} />}
        status={lastAt !== null && <Freshness lastAt={lastAt} isStale={isStale} />}
      />
      <PageSection hasBodyWrapper={false}>
        <Stack hasGutter>
          {overview.error !== null && status === undefined && (
            <StackItem>
              <FailureAlert error={overview.error} onRetry={overview.refetch} />
            </StackItem>
          )}
          <StackItem>
            {status === undefined && lastAt === null ? (
              <Skeleton height="5rem" screenreaderText={t`Loading the node status`} />
            ) : (
              <OverviewHealth
                alerts={[...cutLine(status), ...overview.alerts]}
                isStale={isStale}
                lastAt={lastAt}
              />
            )}
          </StackItem>
          {status !== undefined && <OverviewNextSteps status={status} />}
          <StackItem>
            <OverviewCharts samples={samples} />
          </StackItem>
          <StackItem>
            {status === undefined || sample === undefined ? (
              <Skeleton height="16rem" screenreaderText={t`Loading the node details`} />
            ) : (
              <OverviewFacts status={status} sample={sample} />
            )}
          </StackItem>
        </Stack>
      </PageSection>
    </>
  )
}

/** Of an edge node: that its line is cut comes before what else is the matter there. */
function cutLine(status: StatusView | undefined): Alert[] {
  if (status?.home === undefined || status.home.isConnected) return []
  const { refused, waiting, since = status.startedAt } = status.home
  const message =
    refused ??
    plural(waiting, {
      one: 'The link to the core is down; # message queued',
      other: 'The link to the core is down; # messages queued',
    })
  return [{ level: 'warning', code: 'line', message, since }]
}

function Summary({ status }: { status: StatusView }) {
  const now = useNow()
  const { nodeName, version } = status
  return t`${nodeName} · version ${version} · up for ${{ uptime: formatDuration(now - status.startedAt) }}`
}

/** Live, or since when not. */
function Freshness({ lastAt, isStale }: { lastAt: number; isStale: boolean }) {
  const now = useNow()
  return isStale ? (
    <StatusLabel status="stale">{t`Stale for ${{ duration: formatDuration(now - lastAt) }}`}</StatusLabel>
  ) : (
    <StatusLabel status="live" />
  )
}
