/** A shift as text: `mon-fri 06:00-14:00 anna,bo`, or `daily 22:00-06:00 cem,dora every 7d from 2027-01-04`. */

import { readHours } from '@holdfast/api/contract/date-text'
import { readDuration, unitMs } from '@holdfast/api/contract/duration'
import { type DutyShift, dutyShift, type Weekday, weekdays } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { InvalidArgumentError } from 'commander'
import { names } from '../arguments.ts'
import { date } from '../time-arguments.ts'

/** @throws InvalidArgumentError that names the invalid part */
export function parseShift(text: string): DutyShift {
  const [days, hours, people, ...rotation] = text
    .split(',')
    .map((part) => part.trim())
    .join(',')
    .split(/\s+/)
  if (!days || !hours || !people)
    throw new InvalidArgumentError('Enter days, hours and people, such as "mon-fri 06:00-14:00 anna,bo".')
  const shift = dutyShift.safeParse({
    days: parseDays(days.toLowerCase()),
    ...parseHours(hours),
    people: names(people),
    ...(rotation.length > 0 && { rotation: parseRotation(rotation.join(' ')) }),
  })
  if (shift.success) return shift.data
  throw new InvalidArgumentError(shift.error.issues.map(({ message }) => message).join(' '))
}

/** A range may span the end of the week: `fri-mon`. */
function parseDays(text: string): Weekday[] {
  if (text === 'daily') return [...weekdays]
  const chosen = text.split(',').flatMap((range) => {
    const [first = -1, last = first, extra] = range.split('-').map((day) => weekdays.indexOf(day as Weekday))
    if (first < 0 || last < 0 || extra !== undefined)
      throw new InvalidArgumentError(
        `"${range}" is not a day. Use ${weekdays.join(', ')}, a range such as mon-fri, or daily.`,
      )
    return [...weekdays, ...weekdays].slice(first, last + 1 + (last < first ? weekdays.length : 0))
  })
  return weekdays.filter((day) => chosen.includes(day))
}

function parseHours(text: string): Pick<DutyShift, 'from' | 'to'> {
  const hours = readHours(text)
  if (hours?.label === '') return { from: hours.from, to: hours.to }
  throw new InvalidArgumentError(
    `"${text}" is not a time range such as 06:00-14:00. Use times from 00:00 to 23:59.`,
  )
}

function parseRotation(text: string): DutyShift['rotation'] {
  const [, turn = '', startsOn] = /^every (.+) from (.+)$/.exec(text.toLowerCase()) ?? []
  if (!startsOn)
    throw new InvalidArgumentError(
      `"${text}" is not a rotation such as "every 7d from 2027-01-04". Separate people with commas.`,
    )
  const everyDays = readDuration(turn) / unitMs.d
  if (!Number.isInteger(everyDays) || everyDays < 1 || everyDays > dutyLimits.turnDays)
    throw new InvalidArgumentError(
      `A turn of a rotation lasts whole days, from 1d to ${dutyLimits.turnDays}d.`,
    )
  return { startsOn: date(startsOn), everyDays }
}

/** In the syntax of `parseShift`, so that a printed plan can be edited and saved again. */
export function formatShift({ days, from, to, people, rotation }: DutyShift): string {
  const turns = rotation ? ` every ${rotation.everyDays}d from ${rotation.startsOn}` : ''
  return `${formatDays(days)} ${from}-${to} ${people.join(',')}${turns}`
}

function formatDays(days: readonly Weekday[]): string {
  if (weekdays.every((day) => days.includes(day))) return 'daily'
  const runs: Weekday[][] = [[]]
  for (const day of weekdays)
    if (days.includes(day)) runs.at(-1)?.push(day)
    else runs.push([])
  return runs.flatMap((run) => (run.length > 2 ? `${run[0]}-${run.at(-1)}` : run)).join(',')
}
