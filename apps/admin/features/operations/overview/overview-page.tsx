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
import { clockOffsetMs } from '../../../lib/clock.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { formatDuration } from '../../../lib/format.ts'
import { useNodes } from '../../../live/nodes/use-nodes.ts'
import { boardTiles } from './board.ts'
import { OverdueAlarms, UnreachablePeople } from './overview-alarms.tsx'
import { OverviewFacility } from './overview-facility.tsx'
import { OverviewHealth } from './overview-health.tsx'
import { OverviewNextSteps } from './overview-next-steps.tsx'
import { OverviewTiles } from './overview-tiles.tsx'
import { type Finding, problemsOf } from './problems.ts'
import { useOverview } from './use-overview.ts'
import { verdictOf } from './verdict.ts'

const alarmRefreshMs = 5000
/** A clock further off than this makes times in messages and logs misleading. */
const tolerableOffsetMs = 60_000

/** The status board of the facility: the verdict and the problems, a tile per subject, and the next steps. */
export function OverviewPage() {
  const overview = useOverview()
  const { status, current, lastAt, isStale, isResuming } = overview
  const now = useNow()
  const nodes = useNodes()
  const backups = useQuery(trpc.backups.status.queryOptions())
  const listed = useQuery(trpc.alerts.list.queryOptions())
  const health = useQuery(
    trpc.alarms.health.queryOptions(undefined, { ...polling(alarmRefreshMs), gcTime: 0 }),
  )
  const overdue = health.data?.overdue
  const isLoading =
    !health.isFetched ||
    backups.isPending ||
    listed.isPending ||
    (nodes.rows === undefined && nodes.error === null)

  // This node's alerts arrive at once, and also without a quorum or a link to the core.
  const node = (current ?? status)?.nodeName ?? ''
  const own = [...cutLine(status), ...(current?.alerts ?? [])].map((alert) => ({ ...alert, node }))
  const others = (listed.data?.alerts ?? []).filter(
    (alert) => alert.node !== node || !own.some(({ code }) => code === alert.code),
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
  const findings = [...(tiles ?? []).flatMap((tile) => tile.findings ?? []), ...clockFindings(node)]
  const silentNodes = listed.isError ? null : (listed.data?.unknownNodes ?? null)
  const problems = problemsOf([...own, ...others], findings, overdue?.rows)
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
                verdict={verdictOf(tiles, problems, overdue?.total, silentNodes)}
                problems={problems}
                isStale={isStale}
                lastAt={lastAt}
              >
                {overdue && <OverdueAlarms overdue={overdue} />}
              </OverviewHealth>
              <OverviewTiles tiles={tiles} />
              {health.data && <UnreachablePeople unreachable={health.data.unreachable} />}
              <OverviewNextSteps status={status} />
              <OverviewFacility status={status} peopleOnline={(current ?? status.sample).peopleOnline} />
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

function clockFindings(node: string): Finding[] {
  const offset = clockOffsetMs()
  if (Math.abs(offset) <= tolerableOffsetMs) return []
  const difference = formatDuration(Math.abs(offset))
  const message =
    offset > 0
      ? t`This computer’s clock is ${difference} behind the node’s. Correct whichever clock is wrong.`
      : t`This computer’s clock is ${difference} ahead of the node’s. Correct whichever clock is wrong.`
  return [{ level: 'info', code: 'clock', node, message }]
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
