/** `holdfast duty show` and `plan`. */

import type { Api } from '@holdfast/api/client/api'
import { type PlanTable, writePlanTable } from '@holdfast/api/client/duty-plan/table'
import {
  planFromTemplate,
  type TemplateName,
  templateCrews,
  templateNames,
} from '@holdfast/api/client/duty-plan/templates'
import { addDays } from '@holdfast/api/contract/date-text'
import type { DutyRoleView, DutyShift } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { type Command, Option } from 'commander'
import { integer, names, oneOf } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, print, printExact, printJson } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { date, durationIn, warn } from '../time-arguments.ts'
import { findRole, roleCommand } from './common.ts'
import { calendarLines, holdersText, noteWarnings, planLines, wallTime } from './duty-text.ts'
import { readPlanFile, refuseTable } from './plan-file.ts'
import { previewLines, printDryRun } from './preview.ts'
import { parseShift } from './shift-text.ts'

interface PlanFlags extends RemoteFlags {
  shift?: DutyShift[]
  clear?: true
  import?: string
  export?: true
  template?: TemplateName
  crews?: string[]
  startsOn?: string
  gaps?: 'intended' | 'warn'
  ifVersion?: number
  dryRun?: true
}

const planHelp = `
Examples:
  --template continental --crews crew-a,crew-b,crew-c,crew-d --starts-on 2027-01-04
  --export > plan.csv                                            one row per shift, and one column per day
  --import plan.csv --dry-run                                    who is on duty before and after
  --shift "mon-fri 06:00-14:00 anna,bo"                          both hold the role together
  --shift "daily 22:00-06:00 cem,dora every 7d from 2027-01-04"  they take turns, cem first
  --shift "sat,sun 06:00-06:00 eli"                              24 h from each of these days

Times are in the role's time zone. A shift across midnight belongs to the day on which it starts.`

export const showCommand = (): Command =>
  roleCommand('show', "Show a duty role's calendar, plan, overrides and warnings.")
    .option('--from <date>', 'first day of the calendar, such as 2027-03-01; default: today', date)
    .option('--days <n>', 'number of days', durationIn('d', 1, dutyLimits.calendarDays), 7)
    .action(show)

export const planCommand = (): Command =>
  roleCommand('plan', "Show, export or replace a duty role's plan.")
    .option(
      '--shift <shift>',
      '"DAYS FROM-TO PEOPLE [every Nd from DATE]"; repeat for each shift of the new plan',
      (text, before: DutyShift[] = []) => [...before, parseShift(text)],
    )
    .addOption(new Option('--clear', 'remove all shifts').conflicts('shift'))
    .addOption(
      new Option(
        '--import <file>',
        'replace the plan with a table in CSV or tab-separated text; - reads standard input',
      ).conflicts(['shift', 'clear']),
    )
    .addOption(
      new Option('--template <name>', `replace the plan with a pattern: ${templateNames.join(', ')}`)
        .argParser((text) => oneOf(templateNames)(text.toLowerCase()))
        .conflicts(['shift', 'clear', 'import']),
    )
    .option(
      '--crews <crews>',
      `the template's ${templateCrews} groups, separated by commas; anna+bo is a crew of 2 people`,
      (text) => names(text),
    )
    .option('--starts-on <date>', 'first day of the template or the imported table', date)
    .option(
      '--gaps <mode>',
      'intended: times without a shift raise no warning; warn: they do',
      oneOf(['intended', 'warn']),
    )
    .option(
      '--if-version <n>',
      'save only if the role still has this version, which --export prints',
      integer(0, 0xffff_ffff),
    )
    .option('--dry-run', 'show who would be on duty, and save nothing')
    .addOption(
      new Option('--export', 'print the plan as CSV').conflicts([
        'shift',
        'clear',
        'import',
        'template',
        'gaps',
        'json',
      ]),
    )
    .addHelpText('after', planHelp)
    .action(plan)

async function show(reference: string, flags: RemoteFlags & { from?: string; days: number }): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findRole(remote.api, reference)
  const calendar = await remote.api.duty.calendar.query({ role: id, from: flags.from, days: flags.days })
  if (flags.json) printJson(calendar)
  else print(calendarLines(calendar, await remote.api.duty.plan.query({ role: id })).join('\n'))
}

async function plan(reference: string, flags: PlanFlags): Promise<void> {
  const { template, crews, startsOn } = flags
  const changes = flags.shift ?? flags.clear ?? flags.import ?? template ?? flags.gaps
  if (template ? crews?.length !== templateCrews || !startsOn : crews)
    throw new UsageError(`Give --template together with --starts-on and ${templateCrews} --crews.`)
  if (startsOn && !template && flags.import === undefined)
    throw new UsageError('Give --starts-on together with --template or --import.')
  if (changes === undefined && (flags.dryRun || flags.ifVersion !== undefined))
    throw new UsageError('Give a change, such as --import, together with --dry-run or --if-version.')
  await using remote = await openRemote(flags)
  const role = await findRole(remote.api, reference)
  if (changes !== undefined) await changePlan(remote.api, role, flags)
  else if (flags.export) await exportPlan(remote.api, role)
  else await printPlan(remote.api, role, flags)
}

async function printPlan(api: Api, role: DutyRoleView, { json }: PlanFlags): Promise<void> {
  const calendar = await api.duty.calendar.query({ role: role.id, days: 1 })
  const view = calendar.shifts.length === 0 ? await api.duty.plan.query({ role: role.id }) : null
  if (!json) print(planLines(calendar, view).join('\n') || `${role.name} has no shifts.`)
  else if (calendar.shifts.length === 0 && view?.plan?.rows.length) printJson(view)
  else for (const shift of calendar.shifts) printJson(shift)
}

async function exportPlan(api: Api, { id, name }: DutyRoleView): Promise<void> {
  const { plan, version } = await api.duty.plan.query({ role: id })
  if (plan === null)
    throw new CommandError(
      `The shifts of ${name} fit no table: their common cycle is too long, or they begin on different days. Edit them with --shift.`,
    )
  printExact(writePlanTable(plan))
  note(`To protect other planners' changes, import it with --if-version ${version}.`)
}

async function tableOf(
  role: DutyRoleView,
  flags: PlanFlags,
): Promise<Omit<PlanTable, 'lacksStart'> | undefined> {
  const { template, crews = [], startsOn } = flags
  if (flags.import !== undefined)
    return readPlanFile(flags.import, { today: wallTime(Date.now(), role).slice(0, 10), startsOn })
  if (!template || !startsOn) return undefined
  const plan = planFromTemplate(template, crews, startsOn)
  return { plan, cellOf: (row, day) => `${plan.rows[row]?.name}, ${addDays(startsOn, day)}` }
}

async function changePlan(api: Api, role: DutyRoleView, flags: PlanFlags): Promise<void> {
  const table = await tableOf(role, flags)
  const change = {
    role: role.id,
    version: flags.ifVersion,
    shifts: flags.clear ? [] : flags.shift,
    plan: table?.plan,
    allowsGaps: flags.gaps && flags.gaps === 'intended',
  }
  const preview = await api.duty.preview.mutate(change)
  if (table && preview.problems.length > 0) {
    const problems = preview.problems.map((each) => ({ ...each, cell: table.cellOf(each.row, each.day) }))
    if (flags.json) printJson({ ...preview, problems })
    refuseTable(problems)
  }
  if (flags.dryRun) return printDryRun(preview, role, flags)
  const saved = await api.duty.update.mutate(change)
  if (flags.json) {
    for (const warning of saved.shiftWarnings ?? []) warn(warning)
    return printJson(saved)
  }
  print(`${flags.clear ? 'Cleared' : 'Saved'} the plan of ${saved.name}. On duty now: ${holdersText(saved)}.`)
  // Scripts read standard output.
  for (const line of [...previewLines(preview, role), ...preview.notes]) note(line)
  noteWarnings(saved)
}
