/**
 * The members of a fault: the alerts of a group, or the 1 occurrence that its source names.
 *
 * A monitor sends no recovery for an alert that ends while it is silenced or inhibited, so a member is also over once its monitor lists the
 * group without it. Several monitors may share a key, and each knows only its own alerts, so a member remembers who reported it.
 */
import { maxFaultMembers } from '@holdfast/api/contract/operations'
import type { Alarm, AlarmMessage, Fault } from './alarm.ts'

type Members = NonNullable<Fault['members']>

/** A sender repeats its report every minute, and its counter may be that stale. */
const counterToleranceMs = 90_000

export const membersOf = ({ fault, occurrence }: AlarmMessage): Members =>
  fault?.members ?? (occurrence === undefined ? [] : [['', occurrence]])

/** Whether the message lists every active alert of the monitor that reported this member. */
const speaksFor = ({ fault }: AlarmMessage, alarm: Alarm, name: string): boolean =>
  fault?.isWholeGroup === true &&
  fault.reporter !== undefined &&
  alarm.fault?.reporters?.[name] === fault.reporter

/** The alarm's members that the message neither reports nor ends. A recovery does not concern a member that started after it. */
export function remainingMembers(alarm: Alarm, message: AlarmMessage): Members {
  const members = alarm.fault?.members ?? []
  const active = new Map(membersOf(message))
  const endedAt = new Map(message.fault?.resolved)
  // Two monitors can look alike. One that resolves only alerts which this alarm never had is probably the other.
  const isForeign = message.allClear && endedAt.size > 0 && !members.some(([name]) => endedAt.has(name))
  return members.filter(([name, since]) => {
    if (active.has(name)) return false
    const until = endedAt.get(name)
    if (until !== undefined) return Number.parseInt(since, 36) > Number.parseInt(until, 36)
    return (isForeign && name !== '') || !speaksFor(message, alarm, name)
  })
}

/** What a fault remembers of its members after a report. */
export function membersAfter(
  alarm: Alarm | undefined,
  report: AlarmMessage,
): Pick<Fault, 'members' | 'reporters' | 'activeS'> {
  const { reporter, activeS } = report.fault ?? {}
  const reported = new Map(membersOf(report))
  const members = [...(alarm ? remainingMembers(alarm, report) : []), ...membersOf(report)].slice(
    -maxFaultMembers,
  )
  const reporters = members.flatMap(([name]) => {
    const latest = reported.has(name) ? reporter : alarm?.fault?.reporters?.[name]
    return latest === undefined ? [] : [[name, latest] as const]
  })
  return {
    ...(members.length > 0 && { members }),
    ...(reporters.length > 0 && { reporters: Object.fromEntries(reporters) }),
    ...(activeS !== undefined && { activeS }),
  }
}

/** Whether the sender's counter shows that the fault has ended and begun again since the previous report. */
export function hasRestarted({ fault, reportedAt }: Alarm, report: AlarmMessage): boolean {
  const activeS = report.fault?.activeS
  if (activeS === undefined) return false
  const beganAt = report.at - activeS * 1000
  return activeS < (fault?.activeS ?? 0) || beganAt > (reportedAt ?? Infinity) + counterToleranceMs
}

/** An all-clear concerns neither a summary of events nor another occurrence. */
export function isAbout(allClear: AlarmMessage, alarm: Alarm): boolean {
  const { occurrence } = allClear
  const active = new Map(alarm.fault?.members).get('')
  if (alarm.fault?.summary) return false
  return (
    occurrence === undefined ||
    active === undefined ||
    occurrence === active ||
    speaksFor(allClear, alarm, '')
  )
}

/** The members that keep the alarm active after an all-clear. */
export const unresolvedMembers = (alarm: Alarm, allClear: AlarmMessage): Members =>
  allClear.fault?.resolved ? remainingMembers(alarm, allClear).filter(([name]) => name !== '') : []
