import { type Alarm, type AlarmSource, senderIdOf } from '../../../../state/alarms/alarm.ts'
import { lifecycleLimits, needsClearing } from '../../../../state/alarms/alarm-lifecycle.ts'
import type { Directory } from '../../../../state/directory.ts'
import { matches } from '../../../../state/duty/silences.ts'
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

/** The time at which a taken alarm rings again: after its channel's time to clear it, or at the end of its maintenance. */
export function reopenTime(
  { directory, roster }: ReopenOptions,
  source: AlarmSource,
  alarm: Alarm,
): number | undefined {
  const { closed, alarmKey } = alarm
  const channel = directory.channelsByNo.get(alarm.channelNo)
  if (closed === null || channel?.archivedAt !== null) return undefined
  const { clearing } = directory.settings.get(`alarms.policy.${channel.id}`)
  const silences = roster
    .silences(channel.id)
    .filter((each) => each.until > closed.at && matches(each, senderIdOf(alarm), alarmKey))
  // Without a key, no all-clear can tell whether the fault is still active.
  const isUnderRepair =
    alarmKey !== null && silences.some(({ at }) => closed.at >= at - lifecycleLimits.takenOccurrenceMs)
  const dueAt = isUnderRepair
    ? closed.at
    : clearing && closed.at >= clearing.since
      ? closed.at + clearing.withinMs
      : undefined
  if (dueAt === undefined || !awaitsClearing(source, alarm)) return undefined
  return Math.max(dueAt, ...silences.map(({ until }) => until))
}
