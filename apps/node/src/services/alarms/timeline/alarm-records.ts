/** Derives the events that an alarm's own rows keep, in the format of the stored ones. An alarm may have no others. */
import type { TimelineEventName } from '@holdfast/api/contract/alarm-timeline'
import type { Acknowledgement, Alarm } from '../../../state/alarms/alarm.ts'
import { stateOf } from '../../../state/alarms/alarm-states.ts'
import { spanOf, type TimelineRecord } from '../../../state/alarms/timeline-spans.ts'
import { acknowledgementRecords } from '../../../state/apply/alarm-timeline.ts'

/**
 * @param stored the alarm's stored records, which take precedence
 * @param isStep it is an escalation within the timeline of its original, which names the taker
 */
export function derivedRecords(
  alarm: Alarm,
  acknowledgements: readonly Acknowledgement[],
  stored: readonly TimelineRecord[],
  isStep: boolean,
): TimelineRecord[] {
  const { id, senderNo, grouped, reportedAt, closed, taken } = alarm
  const record = (
    event: TimelineEventName,
    at: number,
    by: number | null,
    reason?: string,
  ): TimelineRecord => ({
    ...{ alarm: id, event, detail: reason ? { reason } : {} },
    spans: [spanOf(at, by === null ? [] : [by])],
  })
  const has = (name: TimelineEventName, since: number) =>
    stored.some(({ event, spans }) => event === name && spans.some(([, lastAt]) => lastAt >= since))
  const records = [record('opened', alarm.at, senderNo), ...acknowledgementRecords(id, acknowledgements)]
  if (grouped > 0 && reportedAt !== null)
    records.push({ ...record('repeated', 0, null), spans: [[reportedAt, reportedAt, grouped, [senderNo]]] })
  // The person who took an escalation need not be a recipient.
  if (taken && !isStep && !acknowledgements.some(({ personNo }) => personNo === taken.personNo))
    records.push(record('acknowledged', taken.at, taken.personNo))
  const isClosedByAllClear = closed?.reason === 'all-clear'
  const clearedAt = alarm.clearedAt ?? (isClosedByAllClear ? closed.at : null)
  if (clearedAt !== null && !has('all-clear', clearedAt))
    records.push(record('all-clear', clearedAt, isClosedByAllClear ? closed.by : senderNo))
  if (closed !== null && stateOf(alarm) === 'ended' && !has('ended', closed.at)) {
    const { at, reason } = endOf(alarm, closed)
    records.push(record('ended', at, reason === 'cancelled' ? closed.by : null, reason))
  }
  return records
}

/** A fault ends with the later of its acknowledgement and its all-clear. */
function endOf(
  { clearedAt, taken }: Alarm,
  closed: NonNullable<Alarm['closed']>,
): { at: number; reason: string } {
  if (closed.reason === 'acknowledged' && clearedAt !== null && clearedAt > closed.at)
    return { at: clearedAt, reason: 'all-clear' }
  if (closed.reason === 'all-clear' && taken !== null && taken.at > closed.at)
    return { at: taken.at, reason: 'acknowledged' }
  return closed
}
