/** Reads and writes the table `alarm_event`, which only core nodes fill. */
import { type TimelineEventName, timelineEvents, timelineLimits } from '@holdfast/api/contract/alarm-timeline'
import type { Row } from '@holdfast/db'
import type { Applying } from '../applying.ts'
import type { RowReader } from '../authors.ts'
import { detailText, mergeSpans, type Span, type TimelineRecord } from './timeline-spans.ts'

type EventRow = Row<'alarm_event'> & { event: TimelineEventName }

/** A correction of the facility's time changes only the column `lastAt`, which therefore limits the spans. */
const spansOf = ({ spans, lastAt }: Pick<EventRow, 'spans' | 'lastAt'>): Span[] =>
  (JSON.parse(spans) as Span[]).map(([at, last, ...rest]) => [
    Math.min(at, lastAt),
    Math.min(last, lastAt),
    ...rest,
  ])

export const storedRecords = (
  rows: RowReader,
  alarm: string,
  events: readonly TimelineEventName[] = timelineEvents,
): TimelineRecord[] =>
  rows
    .all<EventRow>(
      'SELECT * FROM alarm_event WHERE alarmId = ? AND event IN (SELECT value FROM json_each(?))',
      alarm,
      JSON.stringify(events),
    )
    .map((row) => ({ alarm, event: row.event, detail: JSON.parse(row.detail), spans: spansOf(row) }))

export function storeRecord(applying: Applying, record: TimelineRecord): void {
  if (record.spans.length === 0) return
  const key = [record.alarm, record.event, detailText(record.detail)]
  const stored = applying.get<Pick<EventRow, 'spans' | 'lastAt'>>(
    'SELECT spans, lastAt FROM alarm_event WHERE alarmId = ? AND event = ? AND detail = ?',
    ...key,
  )
  if (stored === undefined && record.detail.node !== undefined && isFull(applying, record.alarm)) return
  const spans = mergeSpans({ ...record, spans: stored ? spansOf(stored) : [] }, record.spans)
  const lastAt = spans.reduce((latest, span) => Math.max(latest, span[1]), 0)
  applying.run(
    'INSERT OR REPLACE INTO alarm_event (alarmId, event, detail, lastAt, spans) VALUES (?, ?, ?, ?, ?)',
    ...[...key, lastAt, JSON.stringify(spans)],
  )
}

const isFull = (applying: Applying, alarm: string): boolean =>
  (applying.get<{ count: number }>('SELECT count(*) AS count FROM alarm_event WHERE alarmId = ?', alarm)
    ?.count ?? 0) >= timelineLimits.kinds
