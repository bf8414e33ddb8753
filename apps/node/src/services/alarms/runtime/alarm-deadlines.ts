/** When escalation steps and expiry are due. These rules use only ages, never the wall clock. */

import { type Alarm, type HelpRequest, helpId, revisionId, timerOf } from '../../../state/alarms/alarm.ts'
import { ringsOnce } from '../../../state/alarms/alarm-states.ts'
import type { AlarmAges } from './alarm-ages.ts'

/** An alarm expires this long after its last deadline. */
export const expiryMs = 86_400_000
/** A cleared alarm does not escalate, so it waits longer for someone who can hear it. */
const clearedExpiryMs = 7 * expiryMs

/** `isEmpty`: it would reach nobody, so the next step does not wait, unless it starts a repeat. */
type Steps = readonly { afterMs: number; isEmpty?: boolean; round?: number }[]

/** One pass through a channel's steps: for an alarm's deadline, or for one of its requests for help. */
export interface Chain {
  timer: string
  /** Whether step 1 is due. */
  hasStarted: boolean
  /** The highest step that any node is known to have posted. */
  postedStep: number
  /** The highest step that a person has made due early. */
  requestedStep?: number
  help: HelpRequest | null
}

export const helpTimer = ({ id }: Alarm, request: HelpRequest): string => `${id} ${helpId(request)}`

/** Every name under which `AlarmAges` measures an alarm. */
export const timersOf = (alarm: Alarm): string[] => [
  timerOf(alarm),
  revisionId(alarm),
  ...alarm.help.map((request) => helpTimer(alarm, request)),
]

/**
 * The number of steps that are due, and starts their ages. A step counts from the moment at which it was due or seen at this
 * node, so a step that cannot be posted does not hold up the next.
 */
export function advanceSteps(
  { timer, hasStarted, postedStep, requestedStep = 0 }: Chain,
  steps: Steps,
  ages: AlarmAges,
): number {
  let due = 0
  for (const { afterMs, round } of steps) {
    const isSkipping = steps[due - 1]?.isEmpty && steps[due - 1]?.round === round
    const isDue = due === 0 ? hasStarted : isSkipping || ages.ageMs(timer, due) >= afterMs
    if (Math.max(postedStep, requestedStep) <= due && !isDue) break
    due += 1
    ages.begin(timer, due)
  }
  return due
}

/** Its source can say when it is over, and has not. */
const isUnansweredFault = ({ alarmKey, fault, taken, clearedAt }: Alarm): boolean =>
  alarmKey !== null && !fault?.event && !fault?.summary && taken === null && clearedAt === null

/** The time until an alarm expires. It counts from the current revision, so that new content never expires before it has rung. */
export function expiresInMs(alarm: Alarm, steps: Steps, ages: AlarmAges): number {
  if (ringsOnce(alarm)) return clearedExpiryMs - ages.ageMs(revisionId(alarm))
  if (isUnansweredFault(alarm)) return Infinity
  const laterMs = alarm.escalates === null ? steps.slice(1).reduce((sum, { afterMs }) => sum + afterMs, 0) : 0
  return alarm.ack.withinMs + laterMs + expiryMs - ages.ageMs(revisionId(alarm))
}
