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

/** The report as 1 table. The column `kind` is `total`, `day` or `source`. */
export function alarmReportCsv({ from, to, timeZone, partial, total, days, sources }: AlarmReport): string {
  const cells = (figures: AlarmFigures): CsvValue[] => [
    ...figureColumns.map((column) => figures[column]),
    timeZone,
    partial,
  ]
  return csvLines([
    ['kind', 'from', 'to', 'source', 'displayName', ...figureColumns, 'timeZone', 'partial'],
    ['total', from, to, null, null, ...cells(total)],
    ...days.map((day) => ['day', day.date, day.date, null, null, ...cells(day)]),
    ...sources.map((source) => ['source', from, to, source.name, source.displayName, ...cells(source)]),
  ])
}
