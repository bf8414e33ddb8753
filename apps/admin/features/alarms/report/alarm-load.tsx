'use client'
/** The figures by which ISA-18.2 judges an operator's load. */
import type { AlarmFlood, AlarmReport, LongStandingFault } from '@holdfast/api/contract/alarm-report-view'
import { plural, t } from '@lingui/core/macro'
import { Link } from '../../../components/link.tsx'
import { formatDateTime, formatDuration, formatNumber, formatPercent } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { shownName } from '../../../lib/text/shown-name.ts'
import css from './report.module.css'
import { ReportTable } from './report-table.tsx'

interface Props {
  report: AlarmReport
}

export function Priorities({ report: { total } }: Props) {
  const { priorities } = total
  const labels = { urgent: t`Urgent`, high: t`High`, normal: t`Normal` }
  return (
    <div>
      <h3>{t`Priorities`}</h3>
      <p className={css.note}>{t`ISA-18.2 expects about 5 % of the alarms at the highest priority.`}</p>
      <ReportTable<{ alarms: number; share: number | null }>
        title={t`Priorities`}
        heading={t`Priority`}
        columns={[
          [t`Alarms`, (row) => formatNumber(row.alarms)],
          [t({ message: 'Share', context: 'of all alarms' }), (row) => formatPercent(100 * (row.share ?? 0))],
        ]}
        rows={(['urgent', 'high', 'normal'] as const).map((id) => ({
          id,
          label: labels[id],
          ...priorities[id],
        }))}
      />
    </div>
  )
}

export function Floods({ report: { floods } }: Props) {
  const title = t`Floods`
  return (
    <div>
      <h3>{title}</h3>
      <p className={css.note}>
        {plural(floods.count, {
          0: 'There were never more than 10 alarms in 10 minutes.',
          one: '# period had more than 10 alarms in 10 minutes.',
          other: '# periods had more than 10 alarms in 10 minutes.',
        })}
      </p>
      {floods.count > 0 && (
        <ReportTable<AlarmFlood>
          title={title}
          heading={t({ message: 'Start', context: 'of a flood' })}
          columns={[
            [t`Duration`, (row) => formatDuration(row.to - row.from)],
            [t`Alarms`, (row) => formatNumber(row.alarms)],
          ]}
          rows={floods.largest.map((flood) => ({
            ...flood,
            id: String(flood.from),
            label: formatDateTime(flood.from),
          }))}
        />
      )}
    </div>
  )
}

export function LongStanding({ report: { longStanding } }: Props) {
  const title = t`Long-standing faults`
  return (
    <div>
      <h3>{title}</h3>
      <p className={css.note}>
        {plural(longStanding.count, {
          0: 'No fault was active for over 24 hours.',
          one: '# fault was active for over 24 hours.',
          other: '# faults were active for over 24 hours.',
        })}
      </p>
      {longStanding.count > 0 && (
        <ReportTable<LongStandingFault>
          title={title}
          heading={t`Source`}
          columns={[
            [t`Channel`, (row) => (row.channelName === null ? '–' : `#${row.channelName}`)],
            [t({ message: 'Active since', context: 'fault' }), (row) => formatDateTime(row.since)],
            [t`Duration`, (row) => formatDuration(row.durationMs)],
            [
              t`All-clear`,
              (row) => (row.clearedAt === null ? t`Still active` : formatDateTime(row.clearedAt)),
            ],
          ]}
          rows={longStanding.longest.map((fault) => ({
            ...fault,
            id: `${fault.channel} ${fault.seq}`,
            label: (
              <Link href={paths.message(fault.channel, fault.seq)}>
                {shownName(fault.source.displayName)}
              </Link>
            ),
          }))}
        />
      )}
    </div>
  )
}
