'use client'

import type { Alert, StatusView } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import { PageSection, Skeleton, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useNow } from '../../../components/hooks/use-now.ts'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { formatDuration } from '../../../lib/format.ts'
import { useNodes } from '../../cluster/node/use-nodes.ts'
import { boardTiles } from './board.ts'
import { OverdueAlarms, UnreachablePeople } from './overview-alarms.tsx'
import { OverviewFacility } from './overview-facility.tsx'
import { OverviewHealth } from './overview-health.tsx'
import { OverviewNextSteps } from './overview-next-steps.tsx'
import { OverviewTiles } from './overview-tiles.tsx'
import { useOverview } from './use-overview.ts'
import { verdictOf } from './verdict.ts'

const alarmRefreshMs = 5000
const severity = { alert: 0, warning: 1, info: 2 }

/** The status board of the facility: the verdict and open alerts, a tile per subject, and the next steps. */
export function OverviewPage() {
  const overview = useOverview()
  const { status, samples, lastAt, isStale, isResuming } = overview
  const now = useNow()
  const nodes = useNodes()
  const backups = useQuery(trpc.backups.status.queryOptions())
  const listed = useQuery(trpc.alerts.list.queryOptions())
  const health = useQuery(
    trpc.alarms.health.queryOptions(undefined, { ...polling(alarmRefreshMs), gcTime: 0 }),
  )
  const overdue = health.data?.overdue
  const isLoading =
    !health.isFetched || backups.isPending || (nodes.rows === undefined && nodes.error === null)

  // This node's alerts arrive every second, and also without a quorum or a link to the core.
  const own = [...cutLine(status), ...overview.alerts]
  const all = listed.data?.alerts ?? []
  const others = all.filter(({ node }) => node !== status?.nodeName)
  const facilityWide = all.filter(
    ({ node, code }) => node === status?.nodeName && !own.some((each) => each.code === code),
  )
  const alerts = [...own, ...facilityWide, ...others].toSorted(
    (a, b) => severity[a.level] - severity[b.level],
  )
  const tiles =
    status &&
    boardTiles({
      status,
      nodes: nodes.rows,
      backups: backups.data,
      alarms: health.isError ? undefined : health.data,
      now,
    })
  return (
    <>
      <PageHeader
        title={t`Overview`}
        description={status === undefined ? t`Status of the facility` : <Summary status={status} />}
        status={lastAt !== null && !isResuming && <Freshness lastAt={lastAt} isStale={isStale} />}
      />
      <PageSection hasBodyWrapper={false}>
        <Stack hasGutter>
          {overview.error !== null && status === undefined && (
            <FailureAlert error={overview.error} onRetry={overview.refetch} />
          )}
          {status === undefined ||
          tiles === undefined ||
          isResuming ||
          (isLoading && own.length === 0 && !overdue?.total && !isStale) ? (
            <Skeleton height="20rem" screenreaderText={t`Loading the status`} />
          ) : (
            <>
              <OverviewHealth
                verdict={verdictOf(tiles, alerts, overdue?.total)}
                alerts={alerts}
                isStale={isStale}
                lastAt={lastAt}
              >
                {overdue && <OverdueAlarms overdue={overdue} />}
              </OverviewHealth>
              <OverviewTiles tiles={tiles} />
              {health.data && <UnreachablePeople health={health.data} />}
              <OverviewNextSteps status={status} backups={backups.data} />
              <OverviewFacility
                status={status}
                peopleOnline={(samples.at(-1) ?? status.sample).peopleOnline}
              />
            </>
          )}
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
