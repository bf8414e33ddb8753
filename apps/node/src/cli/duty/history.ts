/** `holdfast duty history` and `shifts`. */

import { addDays, dateAt, startOfDate } from '@holdfast/api/contract/date-text'
import type { DutyCalendar, DutyPeriod } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { localTimeZone } from '@holdfast/api/contract/time-zone'
import type { Command } from 'commander'
import { printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { date, durationIn } from '../time-arguments.ts'
import { findRole, roleCommand } from './common.ts'
import { holdersText, wallTime } from './duty-text.ts'

type RangeFlags = RemoteFlags & { from?: string; days: number }

export const historyCommand = (): Command =>
  roleCommand('history', 'List who was on duty, as recorded at the time.')
    .option(
      '--from <date>',
      "first day in the role's time zone, such as 2027-03-01; default: so that today is the last",
      date,
    )
    .option('--days <n>', 'number of days', durationIn('d', 1, dutyLimits.calendarDays), 7)
    .action(history)

export const shiftsCommand = (): Command =>
  remoteCommand('shifts')
    .description('List your past or coming shifts in all duty roles.')
    .option('--from <date>', "first day in this computer's time zone, such as 2027-03-01; default: now", date)
    .option('--days <n>', 'number of days', durationIn('d', 1, dutyLimits.calendarDays), 14)
    .action(shifts)

async function history(reference: string, flags: RangeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const role = await findRole(remote.api, reference)
  const { now } = await remote.api.duty.list.query()
  const { days, from = addDays(dateAt(now, role.timeZone), 1 - days) } = flags
  const calendar = await remote.api.duty.calendar.query({ role: role.id, from, days, past: true })
  printRows(pastPeriods(calendar, now), {
    json: flags.json,
    empty: `${role.name} has no recorded holders on these days.`,
    columns: [
      { title: 'from', value: ({ from }) => wallTime(from, role) },
      { title: 'until', value: ({ until }) => (until === now ? 'now' : wallTime(until, role)) },
      { title: 'on duty', value: ({ people, source }) => holdersText({ holders: people, source }) },
      { title: 'time zone', value: () => role.timeZone },
    ],
  })
}

/** Joins the parts that midnight has cut. */
function pastPeriods({ days }: DutyCalendar, now: number): DutyPeriod[] {
  const joined = new Map<number, DutyPeriod>()
  for (const { whole, ...part } of days.flatMap(({ periods }) => periods).filter(({ from }) => from < now)) {
    const start = whole?.from ?? part.from
    joined.set(start, { ...(joined.get(start) ?? part), until: Math.min(part.until, now) })
  }
  return [...joined.values()]
}

async function shifts(flags: RangeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const from = flags.from === undefined ? undefined : startOfDate(flags.from, localTimeZone())
  const found = await remote.api.duty.shifts.query({ from, days: flags.days })
  printRows(found.shifts, {
    json: flags.json,
    empty: 'You have no shifts on these days.',
    columns: [
      { title: 'role', value: ({ role }) => role.name },
      { title: 'from', value: ({ from, role }) => wallTime(from, role) },
      {
        title: 'until',
        value: ({ until, role }) => (until === null ? 'no planned end' : wallTime(until, role)),
      },
      { title: 'time zone', value: ({ role }) => role.timeZone },
    ],
  })
}
