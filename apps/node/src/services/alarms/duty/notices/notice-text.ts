/** The texts of duty notices. */
import {
  joinTexts,
  msg,
  type NodeText,
  personValue,
  type TextValue,
  timeValue,
} from '@holdfast/api/contract/node-text'
import { wallClockMs } from '@holdfast/api/contract/time-zone'
import type { PersonRecord } from '../../../../state/directory.ts'
import type { DutyRole } from '../../../../state/duty/roles.ts'
import type { Span } from '../history/spans.ts'
import type { OpenFault } from './open-faults.ts'

const textLimits = { names: 5, changes: 5, faults: 10 } as const

type Role = Pick<DutyRole, 'name' | 'timeZone'>
type Person = Pick<PersonRecord, 'id' | 'displayName'>

const wallTime = (at: number, { timeZone }: Role): string =>
  new Date(wallClockMs(at, timeZone)).toISOString().slice(0, 16).replace('T', ' ')

export const zonedText = (at: number, role: Role): string => `${wallTime(at, role)} (${role.timeZone})`

const zonedValue = (at: number, role: Role): TextValue => timeValue(at, zonedText(at, role), role.timeZone)

/** An erasure finds the list by the words before it (state/apply/erased-names.ts). */
function listOf(people: readonly Person[]): NodeText {
  const more = people.length - textLimits.names
  const sorted = people.toSorted((a, b) => (a.displayName < b.displayName ? -1 : 1))
  return joinTexts(
    [...sorted.slice(0, textLimits.names).map(personValue), ...(more > 0 ? [`+${more}`] : [])],
    ', ',
  )
}

/** @param until null: no end is planned */
export function onDutyText(role: Role, until: number | null, relieved: readonly Person[]): NodeText {
  const lines = [
    until === null
      ? msg`You are on duty as "${role.name}" with no planned end.`
      : msg`You are on duty as "${role.name}" until ${zonedValue(until, role)}.`,
  ]
  if (relieved.length > 0) lines.push(msg`You relieve ${listOf(relieved)}.`)
  return joinTexts(lines, '\n')
}

/** Follows `onDutyText`. */
export function faultsText(faults: readonly OpenFault[]): NodeText {
  const lines = faults
    .slice(0, textLimits.faults)
    .map(
      ({ sender, taker, quote }) => msg`${personValue(sender)}, taken by ${personValue(taker)}: ${quote()}`,
    )
  const heading =
    faults.length > lines.length
      ? msg`${faults.length} faults are taken and still active. The Alarms page lists them all. These are the first:`
      : msg`These faults are taken and still active:`
  return joinTexts([heading, ...lines], '\n• ')
}

export function offDutyText(role: Role, holders: readonly Person[], nextShift: number | undefined): NodeText {
  const lines = [
    msg`You are no longer on duty as "${role.name}".`,
    holders.length === 0 ? msg`Nobody is on duty now.` : msg`Now on duty: ${listOf(holders)}.`,
  ]
  if (nextShift !== undefined) lines.push(msg`Your next shift begins at ${zonedValue(nextShift, role)}.`)
  return joinTexts(lines, '\n')
}

export const removedText = (name: string): NodeText =>
  joinTexts([msg`You are no longer on duty as "${name}".`, msg`The duty role was removed.`], '\n')

export interface ShiftChange extends Omit<Span, 'until'> {
  /** Null: it outlasts the compared range. */
  until: number | null
  isAdded: boolean
}

/** The English names the time zone once, and the date once if the shift ends on the same day. */
function spanOf({ from, until }: ShiftChange, role: Role): NodeText {
  if (until === null) return msg`${zonedValue(from, role)} – …`
  const start = wallTime(from, role)
  const end = zonedText(until, role).replace(start.slice(0, 'YYYY-MM-DD '.length), '')
  return msg`${timeValue(from, start, role.timeZone)} – ${timeValue(until, end, role.timeZone)}`
}

export function replannedText(role: Role, changes: readonly ShiftChange[]): NodeText {
  const lines = changes.slice(0, textLimits.changes).map((change) => {
    const span = spanOf(change, role)
    return change.isAdded ? msg`On duty: ${span}.` : msg`No longer on duty: ${span}.`
  })
  if (changes.length > lines.length) lines.push(msg`The calendar has further changes.`)
  return joinTexts([msg`Your shifts as "${role.name}" have changed.`, ...lines], '\n')
}
