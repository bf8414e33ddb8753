/** Ends the ring of a cleared alarm once someone could hear it. Each node decides for its own devices. */
import type { Clock } from '../../../../platform/clock.ts'
import { type Alarm, revisionId } from '../../../../state/alarms/alarm.ts'
import type { AlarmAges } from '../alarm-ages.ts'

const ringMs = {
  /** An all-clear that follows its fault at once must not overtake the notification. */
  atOnce: 3000,
  /** A browser that has just connected first loads its alarms, and pagers wait for the rest of a site's queue. */
  late: 15_000,
} as const
const lateAfterMs = 2000

export const hearingTimer = (alarm: Pick<Alarm, 'id' | 'revision'>): string => `${revisionId(alarm)} heard`

/** Infinity: nobody could hear it yet. */
export function remainingRingMs(ages: AlarmAges, alarm: Alarm): number {
  const timer = hearingTimer(alarm)
  return ages.has(timer) ? ages.remainingMs(timer, ringMs.late) : Infinity
}

/** @param isAudible whether a person whom the alarm rings now is reachable */
export function hasBeenHeard(
  { ages, clock }: { ages: AlarmAges; clock: Pick<Clock, 'now'> },
  alarm: Alarm,
  isAudible: () => boolean,
): boolean {
  if (alarm.fault?.isOver) return true
  const remainingMs = remainingRingMs(ages, alarm)
  if (remainingMs < Infinity) return remainingMs === 0
  const isLate = clock.now() - (alarm.reportedAt ?? alarm.at) > lateAfterMs
  if (isAudible()) ages.beginDeadline(hearingTimer(alarm), isLate ? ringMs.late : ringMs.atOnce)
  return false
}
