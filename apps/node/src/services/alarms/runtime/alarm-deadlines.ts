/** When escalation steps and expiry are due. These rules use only ages, never the wall clock. */
import type { StoredStep } from '../../../state/alarm-policy.ts'
import type { Alarm } from '../../../state/alarms/alarm.ts'
import type { AlarmAges } from './alarm-ages.ts'

/** An alarm expires this long after its last deadline. */
export const expiryMs = 86_400_000

type Timed = Pick<Alarm, 'id' | 'ack' | 'step' | 'escalates' | 'taken'>
type Steps = readonly Pick<StoredStep, 'afterMs'>[]

/**
 * The number of steps that are due, and starts their ages. A step counts from the moment at which it was due or seen at this
 * node, so a step that cannot be posted does not hold up the next.
 */
export function advanceSteps(alarm: Timed, steps: Steps, ages: AlarmAges): number {
  if (alarm.escalates !== null || alarm.taken !== null) return 0
  let due = 0
  for (const { afterMs } of steps) {
    const delayMs = due === 0 ? alarm.ack.withinMs : afterMs
    if (alarm.step <= due && ages.ageMs(alarm.id, due) < delayMs) break
    due += 1
    ages.begin(alarm.id, due)
  }
  return due
}

export function hasExpired(alarm: Timed, steps: Steps, ages: AlarmAges): boolean {
  const laterMs = alarm.escalates === null ? steps.slice(1).reduce((sum, { afterMs }) => sum + afterMs, 0) : 0
  return ages.ageMs(alarm.id) >= alarm.ack.withinMs + laterMs + expiryMs
}
