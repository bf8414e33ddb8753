/** The texts of duty notices. Each line is translated where it is shown, so times are written without words. */
import type { DutyRole } from '../../../../state/duty/roles.ts'
import type { Span } from '../history/spans.ts'
import { zonedTime } from '../zoned-time.ts'

const textLimits = { names: 5, changes: 5 } as const

type Role = Pick<DutyRole, 'name' | 'timeZone'>

const wallTime = (at: number, { timeZone }: Role): string =>
  zonedTime(at, timeZone).toString().slice(0, 16).replace('T', ' ')

export const zonedText = (at: number, role: Role): string => `${wallTime(at, role)} (${role.timeZone})`

/** An erasure finds the list by the words before it (state/apply/erased-names.ts). */
function listOf(names: readonly string[]): string {
  const more = names.length - textLimits.names
  return [...names.toSorted().slice(0, textLimits.names), ...(more > 0 ? [`+${more}`] : [])].join(', ')
}

/** @param until null: no end is planned */
export function onDutyText(role: Role, until: number | null, relieved: readonly string[]): string {
  const lines = [
    until === null
      ? `You are on duty as "${role.name}" with no planned end.`
      : `You are on duty as "${role.name}" until ${zonedText(until, role)}.`,
  ]
  if (relieved.length > 0) lines.push(`You relieve ${listOf(relieved)}.`)
  return lines.join('\n')
}

export function offDutyText(role: Role, holders: readonly string[], nextShift: number | undefined): string {
  const lines = [
    `You are no longer on duty as "${role.name}".`,
    holders.length === 0 ? 'Nobody is on duty now.' : `Now on duty: ${listOf(holders)}.`,
  ]
  if (nextShift !== undefined) lines.push(`Your next shift begins at ${zonedText(nextShift, role)}.`)
  return lines.join('\n')
}

export const removedText = (name: string): string =>
  [`You are no longer on duty as "${name}".`, 'The duty role was removed.'].join('\n')

export interface ShiftChange extends Omit<Span, 'until'> {
  /** Null: it outlasts the compared range. */
  until: number | null
  isAdded: boolean
}

export function replannedText(role: Role, changes: readonly ShiftChange[]): string {
  const lines = changes.slice(0, textLimits.changes).map(({ from, until, isAdded }) => {
    const [start, end] = [wallTime(from, role), until === null ? '…' : wallTime(until, role)]
    const times = `${start} – ${end.replace(start.slice(0, 'YYYY-MM-DD '.length), '')}`
    return isAdded ? `On duty: ${times}.` : `No longer on duty: ${times}.`
  })
  if (changes.length > lines.length) lines.push('The calendar has further changes.')
  return [`Your shifts as "${role.name}" have changed.`, ...lines, `Time zone: ${role.timeZone}.`].join('\n')
}
