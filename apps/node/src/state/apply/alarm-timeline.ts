/** Stores the events that an alarm's row does not keep, and those that nodes have observed. See services/alarms/timeline. */
import type { TimelineKind } from '@holdfast/api/contract/alarm-timeline'
import type { Acknowledgement, AlarmEvent } from '../alarms/alarm.ts'
import { storeRecord } from '../alarms/timeline-rows.ts'
import { spanOf, type TimelineRecord } from '../alarms/timeline-spans.ts'
import type { Applying, Handler, Handlers } from '../applying.ts'

/** Null: the timeline reads the result from the alarm's rows. */
const kinds: Record<AlarmEvent, TimelineKind | null> = {
  grouped: null,
  escalated: null,
  taken: null,
  closed: null,
  changed: null,
  reminded: { event: 'reminded', reason: null },
  revised: { event: 'revised', reason: null },
  reopened: { event: 'reopened', reason: null },
  'handed-back': { event: 'handed-back', reason: null },
  'escalation-requested': { event: 'escalation-requested', reason: null },
  'seen-safe': { event: 'seen-safe', reason: null },
  'seen-safe-undone': { event: 'seen-safe-undone', reason: null },
  cleared: { event: 'all-clear', reason: null },
  help: { event: 'help-requested', reason: null },
  safe: { event: 'help-withdrawn', reason: null },
  ended: { event: 'ended', reason: 'all-clear' },
  replaced: { event: 'ended', reason: 'replaced' },
  cancelled: { event: 'ended', reason: 'cancelled' },
  expired: { event: 'ended', reason: 'expired' },
}

export interface Change {
  at: number
  /** The number of the person or program that caused it, if any. */
  by: number | undefined
  /** The recipient for whom a roll call's leader has acted. */
  about: number | undefined
}

export function recordChange(applying: Applying, alarm: string, name: AlarmEvent, change: Change): void {
  const kind = kinds[name]
  if (kind === null) return
  const { at, by, about } = change
  const detail = { ...(kind.reason && { reason: kind.reason }), ...(about && by && { by }) }
  storeRecord(applying, { alarm, event: kind.event, detail, spans: [spanOf(at, [about ?? by ?? 0])] })
}

/** A revision deletes its predecessor's acknowledgements. */
export function archiveAcknowledgements(
  applying: Applying,
  alarm: string,
  acknowledgements: readonly Acknowledgement[],
): void {
  for (const record of acknowledgementRecords(alarm, acknowledgements)) storeRecord(applying, record)
}

export const acknowledgementRecords = (alarm: string, all: readonly Acknowledgement[]): TimelineRecord[] =>
  [...Map.groupBy(all, ({ site }) => site)].map(([site, given]) => ({
    alarm,
    event: 'acknowledged',
    detail: site === null ? {} : { site },
    spans: given.map(({ at, personNo }) => spanOf(at, [personNo])),
  }))

/** Retention may have removed an alarm since the proposal. */
const record: Handler<{ records: TimelineRecord[] }> = (applying, { records }) => {
  for (const [id, own] of Map.groupBy(records, ({ alarm }) => alarm)) {
    if (applying.get('SELECT 1 FROM alarm WHERE id = ?', id) === undefined) continue
    for (const each of own) storeRecord(applying, each)
    applying.changed('alarm_event', id)
  }
}

export const alarmTimelineHandlers = {
  'alarm.record': { apply: record, by: 'node' },
} satisfies Handlers
