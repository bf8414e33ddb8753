/** Duty roles as text. Times are in the role's time zone, like those that its commands accept. */

import { addDays, wallTimeText } from '@holdfast/api/contract/date-text'
import type {
  DutyCalendar,
  DutyPerson,
  DutyPlanView,
  DutyRoleView,
  DutyWarning,
} from '@holdfast/api/contract/duty'
import { shiftWarnings } from '@holdfast/api/contract/duty-shift-warnings'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { timeZoneWarning } from '@holdfast/api/contract/time-zone'
import { count, facts, note, table } from '../output.ts'
import { formatShift } from './shift-text.ts'

type Zoned = Pick<DutyRoleView, 'timeZone'>

export const wallTime = (at: number, { timeZone }: Zoned): string => wallTimeText(at, timeZone)

export const zonedTime = (at: number, role: Zoned): string => `${wallTime(at, role)} (${role.timeZone})`

export const peopleText = (people: readonly DutyPerson[]): string =>
  people.map(({ name }) => name).join(', ') || 'nobody'

export const holdersText = ({ holders, source }: Pick<DutyRoleView, 'holders' | 'source'>): string =>
  peopleText(holders) + (source === 'plan' ? '' : ` (${source})`)

export function nextText(role: DutyRoleView): string | null {
  if (role.next === null) return null
  const { from, people } = role.next
  return peopleText(people) + (from === role.until ? '' : ` from ${wallTime(from, role)}`)
}

export function warningText(warning: DutyWarning, role: Zoned): string {
  switch (warning.kind) {
    case 'gap': {
      const until = warning.until === null ? '' : ` until ${wallTime(warning.until, role)}`
      return `nobody is on duty from ${wallTime(warning.from, role)}${until}`
    }
    case 'unreachable': {
      const from = warning.from === null ? '' : ` from ${wallTime(warning.from, role)}`
      return `${warning.person.name} is on duty${from}, but has no pager or chat that can sound`
    }
    case 'clock':
      return 'the node\'s clock may be wrong, so alarms ignore the plan; check it with "holdfast time"'
  }
}

const zoneWarnings = ({ timeZone }: Zoned): string[] =>
  [timeZoneWarning(timeZone) ?? []].flat().map(inEnglish)

export function noteWarnings(role: DutyRoleView): void {
  for (const text of zoneWarnings(role)) note(`holdfast: ${role.name}: ${text}`)
  for (const warning of role.warnings) note(`holdfast: ${role.name}: ${warningText(warning, role)}.`)
}

const dayTitle = (date: string): string =>
  `${new Date(date).toLocaleDateString('en-GB', { weekday: 'short', timeZone: 'UTC' })} ${date}`

const typedShifts = ({ shifts }: Pick<DutyCalendar, 'shifts'>) =>
  shifts.map((shift) => ({ ...shift, people: shift.people.map(({ name }) => name) }))

/** A cycle has 1 line per day, to fit a terminal. */
export function planLines({ shifts }: DutyCalendar, view: DutyPlanView | null): string[] {
  if (shifts.length > 0 || !view?.plan?.rows[0]) return typedShifts({ shifts }).map(formatShift)
  const { startsOn, rows } = view.plan
  const days = [...view.plan.rows[0].cells.keys()]
  return [
    ...table(days, [
      { title: 'day', value: (day) => dayTitle(addDays(startsOn, day)) },
      ...rows.map(({ name, from, to, cells }) => ({
        title: `${name} ${from}-${to}`.trim(),
        value: (day: number) => cells[day] || null,
      })),
    ]),
    `The cycle repeats after ${count(days.length, 'day')}.`,
  ]
}

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)]

export function calendarLines(calendar: DutyCalendar, view: DutyPlanView | null): string[] {
  const { role, shifts, overrides, days } = calendar
  const named = [...shifts, ...overrides].flatMap(({ people }) => people)
  const skipped = new Set(named.filter((person) => person.isUnavailable).map(({ name }) => name))
  const overrideLines = table(overrides, [
    { title: 'id', value: ({ id }) => id },
    { title: 'from', value: ({ from }) => wallTime(from, role) },
    { title: 'until', value: ({ until }) => wallTime(until, role) },
    {
      title: 'people',
      value: ({ people, replaces }) => peopleText(people) + (replaces ? ` instead of ${replaces.name}` : ''),
    },
  ])
  const plan = planLines(calendar, view)
  return [
    ...facts([
      ['Role', `${role.name} (@${role.handle})`],
      ['Channel', role.channel?.name ?? null],
      ['Rings first', role.ringsFirstIn.includes(role.channel?.id ?? '') ? 'yes' : 'no'],
      ['Time zone', role.timeZone],
      ['On duty', holdersText(role) + (role.until === null ? '' : ` until ${wallTime(role.until, role)}`)],
      ['Next', nextText(role)],
    ]),
    ...section(
      'Calendar',
      days.flatMap((day) => dayLines(day, role)),
    ),
    ...section('Plan', [
      ...(plan.length > 0 ? plan : ['no shifts']),
      ...(view?.allowsGaps ? ['Times without a shift are intended.'] : []),
    ]),
    ...section('Overrides', overrides.length > 0 ? overrideLines : []),
    ...section('Warnings', [
      ...zoneWarnings(role),
      ...role.warnings.map((warning) => warningText(warning, role)),
      ...[...skipped].map((name) => `${name} is suspended or has left the channel, and is skipped`),
      ...(shifts.length === 0
        ? (view?.notes ?? [])
        : typedShifts(calendar).flatMap(shiftWarnings).map(inEnglish)),
    ]),
  ]
}

function dayLines({ date, until: midnight, periods }: DutyCalendar['days'][number], role: Zoned): string[] {
  const title = dayTitle(date)
  const time = (at: number): string => (at === midnight ? '24:00' : wallTime(at, role).slice(-5))
  if (periods.length === 0) return [`${title}  in the past`]
  return periods.map(
    ({ from, until, people, source }, index) =>
      `${index === 0 ? title : ' '.repeat(title.length)}  ${time(from)}-${time(until)}  ${holdersText({ holders: people, source })}`,
  )
}
