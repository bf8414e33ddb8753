'use client'

import { type ChartRange, type ChartsView, chartRanges } from '@holdfast/api/contract/node-status'
import { t } from '@lingui/core/macro'
import { Card, CardBody, Grid, GridItem, ToggleGroup, ToggleGroupItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { LiveChart, type LiveChartProps } from '../../../components/live-chart.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { formatBytes, formatMs, formatNumber, formatPercent, formatRate } from '../../../lib/format.ts'

const ranges: Record<ChartRange, { title: string; refreshMs: number }> = {
  live: { title: t`Live`, refreshMs: 2000 },
  hour: { title: t`Hour`, refreshMs: 10_000 },
  day: { title: t`Day`, refreshMs: 60_000 },
  month: { title: t`Month`, refreshMs: 300_000 },
  year: { title: t`Year`, refreshMs: 300_000 },
}
const chartHeightPx = 128
/** The axes reach at least this high, so that an idle node looks idle. */
const small = { atLeast: 10 }
const bytes = {
  format: formatBytes,
  atLeast: 256 * 1024 ** 2,
  steps: Array.from({ length: 24 }, (_, power) => 2 ** power * 16 * 1024 ** 2),
}

const chartsOf = ({ series }: ChartsView): Omit<LiveChartProps, 'times'>[] => [
  {
    title: t`Messages per second`,
    format: formatRate,
    ...small,
    series: [
      { label: t`stored`, color: 'teal', isFilled: true, values: series.messagesPerSecond },
      { label: t`delivered`, color: 'amber', values: series.deliveriesPerSecond },
    ],
  },
  {
    title: t`Time to store`,
    format: formatMs,
    ...small,
    series: [
      { label: t`median`, color: 'teal', values: series.ackP50Ms },
      { label: t`99th percentile`, color: 'amber', values: series.ackP99Ms },
    ],
  },
  {
    title: t`Connections`,
    format: formatNumber,
    ...small,
    series: [
      { label: t`connections`, color: 'teal', isFilled: true, values: series.connections },
      { label: t`people`, color: 'amber', values: series.peopleOnline },
    ],
  },
  {
    title: t`CPU use`,
    format: formatPercent,
    atLeast: 100,
    series: [{ label: t`of 1 core`, color: 'teal', isFilled: true, values: series.cpuPercent }],
  },
  {
    title: t`Memory use`,
    ...bytes,
    series: [{ label: t`used by Holdfast`, color: 'teal', isFilled: true, values: series.rssBytes }],
  },
  {
    title: t`Disk use`,
    ...bytes,
    series: [{ label: t`used`, color: 'teal', isFilled: true, values: series.diskUsedBytes }],
  },
]

/** The node's history over a chosen range. */
export function NodeCharts({ node }: { node: string }) {
  const [range, setRange] = useState<ChartRange>('live')
  const query = useQuery(
    trpc.nodeStatus.charts.queryOptions({ node, range }, polling(ranges[range].refreshMs)),
  )
  const { data } = query
  const times = data?.series.rssBytes.map((_, index) => data.from + index * data.stepMs) ?? []
  return (
    <Grid hasGutter>
      <GridItem>
        <ToggleGroup isCompact aria-label={t`Time range of the charts`}>
          {chartRanges.map((each) => (
            <ToggleGroupItem
              key={each}
              text={ranges[each].title}
              isSelected={each === range}
              onChange={() => setRange(each)}
            />
          ))}
        </ToggleGroup>
      </GridItem>
      {data === undefined ? (
        <GridItem>
          <QueryState query={query} loading={t`Loading the charts`} height="24rem" />
        </GridItem>
      ) : (
        chartsOf(data).map((chart) => (
          <GridItem key={chart.title} md={6} xl2={4}>
            <Card isCompact isFullHeight>
              <CardBody>
                <LiveChart {...chart} times={times} heightPx={chartHeightPx} />
              </CardBody>
            </Card>
          </GridItem>
        ))
      )}
    </Grid>
  )
}
