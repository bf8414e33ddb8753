/** Ends the ring of a cleared alarm once a device has confirmed it. Each node times the ring for its own devices. */
import { hash } from 'node:crypto'
import type { Clock } from '../../../../platform/clock.ts'
import { type Alarm, revisionId } from '../../../../state/alarms/alarm.ts'
import type { AlarmAges } from '../alarm-ages.ts'

const ringMs = {
  /** An all-clear that follows its fault at once must not overtake the notification. */
  atOnce: 3000,
  /** A browser that has just connected first loads its alarms, and pagers wait for the rest of a site's queue. */
  late: 15_000,
} as const
/** A receipt from another node takes up to 3 s. */
const lateAfterMs = 5000

const keys = new WeakMap<Alarm, string>()

/** Names 1 revision in a receipt. It is a hash, because edge nodes also get the receipts of channels that they do not replicate. */
export const receiptKey = (alarm: Alarm): string =>
  keys.getOrInsertComputed(alarm, () => hash('sha256', revisionId(alarm), 'base64url').slice(0, 16))

export const hearingTimer = (alarm: Pick<Alarm, 'id' | 'revision'>): string => `${revisionId(alarm)} heard`

/** Infinity: no device has confirmed it yet. */
export function remainingRingMs(ages: AlarmAges, alarm: Alarm): number {
  const timer = hearingTimer(alarm)
  return ages.has(timer) ? ages.remainingMs(timer, ringMs.late) : Infinity
}

/** @param isReceived whether a device that can sound has confirmed the alarm */
export function hasBeenHeard(
  { ages, clock }: { ages: AlarmAges; clock: Pick<Clock, 'now'> },
  alarm: Alarm,
  isReceived: () => boolean,
): boolean {
  if (alarm.fault?.isOver) return true
  const remainingMs = remainingRingMs(ages, alarm)
  if (remainingMs < Infinity) return remainingMs === 0
  const isLate = clock.now() - (alarm.reportedAt ?? alarm.at) > lateAfterMs
  if (isReceived()) ages.beginDeadline(hearingTimer(alarm), isLate ? ringMs.late : ringMs.atOnce)
  return false
}
