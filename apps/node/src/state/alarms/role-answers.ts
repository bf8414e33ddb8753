/**
 * An alarm with `ack.eachRole` needs 1 answer for each of its channel's duty roles. The state machine reads neither time zones nor
 * connections, so the node that proposes an answer adds the roles' holders to it.
 */
import type { Directory } from '../directory.ts'
import { storedRoles } from '../duty/admit.ts'
import type { DutyRole } from '../duty/roles.ts'
import { type Acknowledgement, type Alarm, dueStepOf, type RoleHolders } from './alarm.ts'

/** The roles that the alarm's channel rings first. */
export function askedRoles(directory: Directory, { channelNo }: Alarm): DutyRole[] {
  const { ringFirst = [] } = directory.settings.get(
    `alarms.policy.${directory.channelsByNo.get(channelNo)?.id}`,
  )
  return storedRoles(directory, ringFirst)
}

export const unansweredRoles = (directory: Directory, alarm: Alarm): DutyRole[] =>
  askedRoles(directory, alarm).filter(({ id }) => alarm.fault?.roleAnswers?.[id] === undefined)

export const hasAnsweredForRole = ({ fault }: Alarm, personNo: number): boolean =>
  Object.values(fault?.roleAnswers ?? {}).includes(personNo)

/**
 * A holder answers for the roles that they hold now, whatever they have answered before. Anybody else stands in for 1 role that has no
 * reachable holder, or for any role once the deadline has passed. Before that, an answer must not stop the pager of a holder who may still come.
 * @returns the same alarm if the answer counts for no role
 */
export function afterRoleAnswer(
  directory: Directory,
  alarm: Alarm,
  { personNo, at }: Acknowledgement,
  duty: readonly RoleHolders[] = [],
): Alarm {
  const { ack, closed, fault, senderNo } = alarm
  if (!ack.eachRole || closed !== null) return alarm
  const open = unansweredRoles(directory, alarm).map(({ id }) => ({
    id,
    ...duty.find(({ role }) => role === id),
  }))
  const own = open.filter(({ holders }) => holders?.includes(personNo))
  const isOverdue = dueStepOf(alarm) > 0 || at - (fault?.delayedUntil ?? alarm.at) >= ack.withinMs
  const vacant = open.filter(({ reachable }) => reachable?.every((no) => no === senderNo))
  const spare = hasAnsweredForRole(alarm, personNo) ? [] : [...vacant, ...(isOverdue ? open : [])]
  const answered = own.length > 0 ? own : spare.slice(0, 1)
  if (answered.length === 0) return alarm
  const added = Object.fromEntries(answered.map(({ id }) => [id, personNo]))
  return { ...alarm, fault: { ...fault, roleAnswers: { ...fault?.roleAnswers, ...added } } }
}
