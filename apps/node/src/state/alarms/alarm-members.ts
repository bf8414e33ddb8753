/** The members of a fault: the alerts of a group, or the 1 occurrence that its source names. */
import { maxFaultMembers } from '@holdfast/api/contract/operations'
import type { Alarm, AlarmMessage, Fault } from './alarm.ts'

type Members = NonNullable<Fault['members']>

export const membersOf = ({ fault, occurrence }: AlarmMessage): Members =>
  fault?.members ?? (occurrence === undefined ? [] : [['', occurrence]])

/** The alarm's members that the message neither reports nor resolves. A recovery does not concern a member that started after it. */
export function remainingMembers(alarm: Alarm, message: AlarmMessage): Members {
  const active = new Map(membersOf(message))
  const endedAt = new Map(message.fault?.resolved)
  return (alarm.fault?.members ?? []).filter(([name, since]) => {
    const until = endedAt.get(name)
    return (
      !active.has(name) && (until === undefined || Number.parseInt(since, 36) > Number.parseInt(until, 36))
    )
  })
}

/** The members that are active after a report. */
export const membersAfter = (alarm: Alarm | undefined, report: AlarmMessage): Members =>
  [...(alarm ? remainingMembers(alarm, report) : []), ...membersOf(report)].slice(-maxFaultMembers)

/** An all-clear concerns neither a summary of events nor another occurrence. */
export function isAbout({ occurrence }: AlarmMessage, { fault }: Alarm): boolean {
  const active = new Map(fault?.members).get('')
  return !fault?.summary && (occurrence === undefined || active === undefined || occurrence === active)
}

/** The members that keep the alarm active after an all-clear. */
export const unresolvedMembers = (alarm: Alarm, allClear: AlarmMessage): Members =>
  allClear.fault?.resolved ? remainingMembers(alarm, allClear).filter(([name]) => name !== '') : []
