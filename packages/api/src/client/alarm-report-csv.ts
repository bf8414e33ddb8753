import type { AlarmFigures, AlarmReport } from '../contract/alarm-report-view.ts'
import { type CsvValue, csvLines } from './csv-lines.ts'

const figureColumns = [
  'alarms',
  'repeats',
  'acknowledged',
  'escalated',
  'escalatedShare',
  'ackMedianMs',
  'ackP90Ms',
] as const satisfies (keyof AlarmFigures)[]

const priorities = ['urgent', 'high', 'normal'] as const
/** They come last, because spreadsheets refer to columns by position. Only the total has the last 3. */
const laterColumns = [
  ...priorities.map((priority) => `${priority}Share`),
  'floods',
  'floodAlarms',
  'longStanding',
]

/** The report as 1 table. The column `kind` is `total`, `day` or `source`. */
export function alarmReportCsv(report: AlarmReport): string {
  const { from, to, timeZone, partial, total, days, sources, floods, longStanding } = report
  const cells = (figures: AlarmFigures): CsvValue[] => [
    ...figureColumns.map((column) => figures[column]),
    timeZone,
    partial,
    ...priorities.map((priority) => figures.priorities[priority].share),
    ...[floods.count, floods.alarms, longStanding.count].map((count) => (figures === total ? count : null)),
  ]
  return csvLines([
    ['kind', 'from', 'to', 'source', 'displayName', ...figureColumns, 'timeZone', 'partial', ...laterColumns],
    ['total', from, to, null, null, ...cells(total)],
    ...days.map((day) => ['day', day.date, day.date, null, null, ...cells(day)]),
    ...sources.map((source) => ['source', from, to, source.name, source.displayName, ...cells(source)]),
  ])
}
