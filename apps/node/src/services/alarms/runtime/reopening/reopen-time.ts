import type { Alarm, AlarmSource } from '../../../../state/alarms/alarm.ts'
import { needsClearing, stateOf } from '../../../../state/alarms/alarm-states.ts'
import { matches, subjectOf } from '../../../../state/duty/silences.ts'
import type { Roster } from '../../duty/roster.ts'
import { hasOwner, type OwnershipOptions } from './ownership.ts'

export interface ReopenOptions extends OwnershipOptions {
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

/**
 * The time at which a taken fault rings again: when it has no owner, at the end of a silence that covers it, or after its channel's
 * time to clear it. A roll call never does, because that would order another evacuation.
 */
export function reopenTime(options: ReopenOptions, source: AlarmSource, alarm: Alarm): number | undefined {
  const { directory, roster } = options
  const { closed, ack } = alarm
  const channel = directory.channelsByNo.get(alarm.channelNo)
  if (closed === null || ack.rollCall || channel?.archivedAt !== null) return undefined
  const { clearing } = directory.settings.get(`alarms.policy.${channel.id}`)
  const silences = roster
    .silences(channel.id)
    .filter((each) => each.until > closed.at && matches(each, subjectOf(alarm)))
  const isUnattended =
    stateOf(alarm) === 'taken' && (silences.length > 0 || !hasOwner(options, source, alarm))
  const dueAt = isUnattended
    ? closed.at
    : clearing && ack.from === 'any' && closed.at >= clearing.since
      ? closed.at + clearing.withinMs
      : undefined
  if (dueAt === undefined || !awaitsClearing(source, alarm)) return undefined
  return Math.max(dueAt, ...silences.map(({ until }) => until))
}
