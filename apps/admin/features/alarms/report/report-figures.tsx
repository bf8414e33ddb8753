'use client'
import type { AlarmFigures, AlarmReport } from '@holdfast/api/contract/alarm-report-view'
import { t } from '@lingui/core/macro'
import { LiveChart } from '../../../components/live-chart.tsx'
import { formatDate, formatDuration, formatNumber, formatPercent } from '../../../lib/format.ts'
import { shownName } from '../../../lib/text/shown-name.ts'
import { Floods, LongStanding, Priorities } from './alarm-load.tsx'
import css from './report.module.css'
import { ReportTable } from './report-table.tsx'

const minuteMs = 60_000
const chartHeightPx = 170
const countSteps = [1, 10, 100, 1000, 10_000, 100_000].flatMap((power) => [power, 2 * power, 5 * power])
const durationSteps = [1 / 3, 1, 2, 5, 10, 20, 60, 120, 360, 1440, 7200, 43_200, 525_600].map(
  (minutes) => minutes * minuteMs,
)

/** The date is already in the report's time zone, so the browser must not shift it. */
const localMidnight = (date: string): number => new Date(`${date}T00:00`).getTime()

/** Unlike `formatDuration`, it keeps the seconds below 1 hour. */
function ackTime(ms: number | null): string {
  if (ms === null) return '–'
  const rounded = Math.round(ms / 1000) * 1000
  const restMs = rounded > minuteMs && rounded < 60 * minuteMs ? rounded % minuteMs : 0
  return restMs === 0 ? formatDuration(rounded) : `${formatDuration(rounded)} ${formatDuration(restMs)}`
}

export function ReportFigures({ report }: { report: AlarmReport }) {
  const { total, days, sources } = report
  const totals = [
    [t`Alarms`, formatNumber(total.alarms)],
    [t`Not acknowledged`, formatNumber(total.alarms - total.acknowledged)],
    [t`Median time to acknowledge`, ackTime(total.ackMedianMs)],
    [t`Escalated`, formatPercent(100 * (total.escalatedShare ?? 0))],
  ]
  const chart = { isDaily: true, heightPx: chartHeightPx, times: days.map(({ date }) => localMidnight(date)) }
  const seriesOf = (figure: Exclude<keyof AlarmFigures, 'priorities'>) => ({
    values: days.map((day) => day[figure]),
    overall: total[figure],
  })
  return (
    <>
      <dl className={css.totals}>
        {totals.map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <div className={css.charts}>
        <LiveChart
          {...chart}
          title={t`Alarms per day`}
          series={[
            { label: t`Alarms`, color: 'teal', ...seriesOf('alarms') },
            { label: t`Escalated`, color: 'amber', ...seriesOf('escalated') },
          ]}
          format={formatNumber}
          atLeast={3}
          steps={countSteps}
        />
        <LiveChart
          {...chart}
          title={t`Time to acknowledge`}
          series={[
            { label: t`90th percentile`, color: 'teal', ...seriesOf('ackP90Ms') },
            { label: t`Median`, color: 'amber', ...seriesOf('ackMedianMs') },
          ]}
          format={ackTime}
          atLeast={minuteMs}
          steps={durationSteps}
        />
      </div>
      <div className={css.charts}>
        <Priorities report={report} />
        <Floods report={report} />
      </div>
      <LongStanding report={report} />
      <div>
        <h3>{t`Noisiest sources`}</h3>
        <FigureTable
          title={t`Noisiest sources`}
          heading={t`Source`}
          rows={sources.map((source) => ({ ...source, label: shownName(source.displayName) }))}
        />
      </div>
      <details>
        <summary>{t`Daily figures`}</summary>
        <FigureTable
          title={t`Daily figures`}
          heading={t`Date`}
          rows={days.map((day) => ({ ...day, id: day.date, label: formatDate(localMidnight(day.date)) }))}
        />
      </details>
    </>
  )
}

interface FigureTableProps {
  title: string
  heading: string
  rows: (AlarmFigures & { id: string; label: string })[]
}

function FigureTable({ title, heading, rows }: FigureTableProps) {
  const columns: [string, (row: AlarmFigures) => string][] = [
    [t`Alarms`, (row) => formatNumber(row.alarms)],
    [t`Escalated`, (row) => formatNumber(row.escalated)],
    [t`Repeats`, (row) => formatNumber(row.repeats)],
    [t`Median time to acknowledge`, (row) => ackTime(row.ackMedianMs)],
    [t`90th percentile`, (row) => ackTime(row.ackP90Ms)],
  ]
  return <ReportTable title={title} heading={heading} columns={columns} rows={rows} />
}
