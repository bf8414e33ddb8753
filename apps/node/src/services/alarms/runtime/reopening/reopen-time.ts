import type { Alarm, AlarmSource } from '../../../../state/alarms/alarm.ts'
import { needsClearing } from '../../../../state/alarms/alarm-states.ts'
import type { Directory } from '../../../../state/directory.ts'
import { matches, subjectOf } from '../../../../state/duty/silences.ts'
import type { Roster } from '../../duty/roster.ts'

export interface ReopenOptions {
  directory: Directory
  roster: Pick<Roster, 'silences'>
}

/** Whether an alarm is taken, not cleared, and not replaced by a newer one about the same condition. */
export const awaitsClearing = (source: AlarmSource, alarm: Alarm): boolean =>
  alarm.closed !== null &&
  needsClearing(alarm) &&
  (alarm.alarmKey === null || source.latestWithKey(alarm, alarm.alarmKey)?.id === alarm.id)

/** Whether an alarm is listed as Taken. Without a stored state, only the channel's policy tells whether an event must be cleared. */
export const isTakenFault = (options: ReopenOptions, source: AlarmSource, alarm: Alarm): boolean =>
  alarm.state === null && alarm.alarmKey === null
    ? reopenTime(options, source, alarm) !== undefined
    : awaitsClearing(source, alarm)

/** The time at which a taken alarm rings again: after its channel's time to clear it, or at the end of a silence in which it was reported or taken. */
export function reopenTime(
  { directory, roster }: ReopenOptions,
  source: AlarmSource,
  alarm: Alarm,
): number | undefined {
  const { closed, alarmKey, fault, reportedAt, ack } = alarm
  const channel = directory.channelsByNo.get(alarm.channelNo)
  if (closed === null || ack.from === 'all' || channel?.archivedAt !== null) return undefined
  const { clearing } = directory.settings.get(`alarms.policy.${channel.id}`)
  const silences = roster
    .silences(channel.id)
    .filter((each) => each.until > closed.at && matches(each, subjectOf(alarm)))
  // No all-clear can tell whether an event is still active.
  const wasHeldBack =
    alarmKey !== null &&
    !fault?.event &&
    silences.some(({ at }) => Math.max(closed.at, reportedAt ?? 0) >= at)
  const dueAt = wasHeldBack
    ? closed.at
    : clearing && closed.at >= clearing.since
      ? closed.at + clearing.withinMs
      : undefined
  if (dueAt === undefined || !awaitsClearing(source, alarm)) return undefined
  return Math.max(dueAt, ...silences.map(({ until }) => until))
}
