/** `holdfast duty show`, `plan` and `override`. */
import type { DutyShift } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { type Command, Option } from 'commander'
import { integer, names } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { findRole, roleCommand } from './common.ts'
import { calendarLines, holdersText, noteWarnings, planLines, wallTime, zonedTime } from './duty-text.ts'
import { parseShift } from './shift-text.ts'

interface OverrideFlags extends RemoteFlags {
  from?: string
  until?: string
  remove?: string
}

const shiftHelp = `
Examples:
  --shift "mon-fri 06:00-14:00 anna,bo"                          both hold the role together
  --shift "daily 22:00-06:00 cem,dora every 7d from 2027-01-04"  they take turns, cem first
  --shift "sat,sun 06:00-06:00 eli"                              24 h from each of these days

Times are in the role's time zone. A shift across midnight belongs to the day on which it starts.`

export const showCommand = (): Command =>
  roleCommand('show', "Show a duty role's calendar, plan, overrides and warnings.")
    .option('--from <date>', 'first day of the calendar, such as 2027-03-01; default: today')
    .option('--days <n>', 'number of days', integer(1, dutyLimits.calendarDays), 7)
    .action(show)

export const planCommand = (): Command =>
  roleCommand('plan', "Show or replace a duty role's shifts.")
    .option(
      '--shift <shift>',
      '"DAYS FROM-TO PEOPLE [every Nd from DATE]"; repeat for each shift of the new plan',
      (text, before: DutyShift[] = []) => [...before, parseShift(text)],
    )
    .addOption(new Option('--clear', 'remove all shifts').conflicts('shift'))
    .addHelpText('after', shiftHelp)
    .action(plan)

export const overrideCommand = (): Command =>
  roleCommand(
    'override',
    'Replace the planned holders for a time. Of overlapping overrides, the newest applies.',
  )
    .argument('[people]', 'names, separated by commas', (text) => names(text))
    .option('--from <time>', 'start in the role\'s time zone, such as "2027-03-01 08:00"; default: now')
    .option('--until <time>', 'end in the same format; a date alone means 00:00')
    .addOption(
      new Option('--remove <id>', "remove an override that 'holdfast duty show' lists").conflicts([
        'from',
        'until',
      ]),
    )
    .action((reference: string, people: string[] | undefined, flags: OverrideFlags) => {
      const { from, until, remove } = flags
      if (people && until) return addOverride(reference, { people, from, until }, flags)
      if (!people && remove) return removeOverride(reference, remove, flags)
      throw new UsageError('Give the people and --until to add an override, or only --remove to remove one.')
    })

async function show(reference: string, flags: RemoteFlags & { from?: string; days: number }): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findRole(remote.api, reference)
  const calendar = await remote.api.duty.calendar.query({ role: id, from: flags.from, days: flags.days })
  if (flags.json) printJson(calendar)
  else print(calendarLines(calendar).join('\n'))
}

async function plan(
  reference: string,
  flags: RemoteFlags & { shift?: DutyShift[]; clear?: true },
): Promise<void> {
  const shifts = flags.clear ? [] : flags.shift
  await using remote = await openRemote(flags)
  const { id } = await findRole(remote.api, reference)
  if (shifts) {
    const role = await remote.api.duty.update.mutate({ role: id, shifts })
    if (flags.json) return printJson(role)
    print(`${flags.clear ? 'Cleared' : 'Saved'} the plan of ${role.name}. On duty now: ${holdersText(role)}.`)
    return noteWarnings(role)
  }
  const calendar = await remote.api.duty.calendar.query({ role: id, days: 1 })
  if (flags.json) for (const shift of calendar.shifts) printJson(shift)
  else print(planLines(calendar).join('\n') || `${calendar.role.name} has no shifts.`)
}

async function addOverride(
  reference: string,
  override: { people: string[]; from: string | undefined; until: string },
  flags: RemoteFlags,
): Promise<void> {
  await using remote = await openRemote(flags)
  const role = await findRole(remote.api, reference)
  const added = await remote.api.duty.addOverride.mutate({ role: role.id, ...override })
  if (flags.json) return printJson(added)
  print(
    `${role.name}: ${override.people.join(', ')} from ${wallTime(added.from, role)} until ${zonedTime(added.until, role)}.`,
  )
  print(`To undo this: holdfast duty override ${role.handle} --remove ${added.id}`)
}

async function removeOverride(reference: string, id: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const role = await findRole(remote.api, reference)
  const { overrides } = await remote.api.duty.calendar.query({ role: role.id, days: 1 })
  const override = overrides.find((each) => each.id === id)
  if (!override)
    throw new CommandError(
      `${role.name} has no override ${id}. To list them: holdfast duty show ${role.handle}`,
    )
  await remote.api.duty.removeOverride.mutate({ role: role.id, id })
  if (flags.json) printJson(override)
  else print(`Removed the override from ${role.name}.`)
}
