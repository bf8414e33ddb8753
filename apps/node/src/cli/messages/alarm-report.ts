/** `holdfast alarms report`. It is not a subcommand, because `report` can also be the channel of `holdfast alarms CHANNEL`. */
import { alarmReportCsv } from '@holdfast/api/client/alarm-report-csv'
import { reportDate, reportTimeZone } from '@holdfast/api/contract/alarm-report'
import {
  type AlarmDay,
  type AlarmFigures,
  type AlarmReport,
  type AlarmSourceFigures,
  alarmReportLimits,
} from '@holdfast/api/contract/alarm-report-view'
import { type Command, InvalidArgumentError, Option } from 'commander'
import type { ZodType } from 'zod'
import { integer } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { type Column, facts, note, print, printExact, printJson, table } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { channelId, knownChannel } from './conversation.ts'

export interface ReportFlags extends RemoteFlags {
  channel?: string
  days?: number
  from?: string
  to?: string
  timeZone?: string
  csv?: true
}

const keyword = 'report'
const listOptions = ['all', 'taken']

/** For a schema whose messages are whole sentences. */
const validated =
  (schema: ZodType<string>) =>
  (text: string): string => {
    const [issue] = schema.safeParse(text).error?.issues ?? []
    if (issue !== undefined) throw new InvalidArgumentError(issue.message)
    return text
  }

const reportOptions = (): Option[] => [
  new Option('--report', 'print the alarm report, like "holdfast alarms report"'),
  new Option('--channel <channel>', 'report: only this channel'),
  new Option('--days <count>', `report: number of days; default: ${alarmReportLimits.defaultDays}`)
    .argParser(integer(1, alarmReportLimits.days))
    .conflicts('from'),
  new Option('--from <date>', 'report: first day, such as 2027-03-01').argParser(validated(reportDate)),
  new Option('--to <date>', 'report: last day; default: today').argParser(validated(reportDate)),
  new Option('--time-zone <zone>', "report: time zone of the days; default: this computer's").argParser(
    validated(reportTimeZone),
  ),
  new Option('--csv', 'report: print CSV').conflicts('json'),
]

const help = `
"holdfast alarms report" shows alarms per day, time to acknowledge, escalations and the noisiest sources.
If you are in a channel named "report", it lists that channel's alarms; use --report instead.`

export function withReportOptions(command: Command): Command {
  for (const option of reportOptions()) command.addOption(option.conflicts(listOptions))
  return command.addHelpText('after', help)
}

/** @returns the report's channel; null: the input asks for the list of alarms */
export async function reportRequest(
  reference: string | undefined,
  flags: ReportFlags,
): Promise<{ channel?: string | undefined } | null> {
  if (reportOptions().some((option) => option.attributeName() in flags)) {
    if (reference !== keyword && !('report' in flags))
      throw new UsageError('This option applies only to "holdfast alarms report".')
    const channel = reference === keyword ? undefined : reference
    if (channel !== undefined && flags.channel !== undefined) throw new UsageError('Name only 1 channel.')
    return { channel: channel ?? flags.channel }
  }
  if (reference !== keyword || listOptions.some((name) => name in flags)) return null
  if (!(await hasReportChannel(flags))) return {}
  note('Listing the alarms of #report. For the alarm report, run: holdfast alarms --report')
  return null
}

async function hasReportChannel(flags: RemoteFlags): Promise<boolean> {
  await using remote = await openRemote(flags)
  return knownChannel(await remote.connect({ follow: () => false }), keyword) !== undefined
}

export async function showReport(reference: string | undefined, flags: ReportFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const channel =
    reference && (await channelId(await remote.connect({ follow: () => false }), remote.api, reference))
  // With an invalid TZ variable, the node's default applies.
  const localZone = reportTimeZone.safeParse(new Intl.DateTimeFormat().resolvedOptions().timeZone).data
  const { days, from, to, timeZone = localZone } = flags
  const report = await remote.api.alarms.report.query({ channel, days, from, to, timeZone })
  if (report.partial)
    note(
      'Partial report: this site cannot reach the core. Older alarms and those from other sites may be missing.',
    )
  if (flags.json) printJson(report)
  else if (flags.csv) printExact(alarmReportCsv(report))
  else for (const line of reportLines(report)) print(line)
}

function durationText(ms: number | null): string | null {
  if (ms === null) return null
  const seconds = Math.round(ms / 1000)
  const minutes = Math.floor(seconds / 60)
  if (minutes === 0) return `${seconds}s`
  return minutes < 60 ? `${minutes}m ${seconds % 60}s` : `${Math.floor(minutes / 60)}h ${minutes % 60}m`
}

const figureColumns: Column<AlarmFigures>[] = [
  { title: 'alarms', value: (row) => row.alarms, right: true },
  { title: 'repeats', value: (row) => row.repeats, right: true },
  { title: 'acknowledged', value: (row) => row.acknowledged, right: true },
  { title: 'escalated', value: (row) => row.escalated, right: true },
  { title: 'median', value: (row) => durationText(row.ackMedianMs), right: true },
  { title: 'p90', value: (row) => durationText(row.ackP90Ms), right: true },
]

function reportLines({ from, to, timeZone, total, days, sources }: AlarmReport): string[] {
  const period = `${from} to ${to} (${timeZone})`
  if (total.escalatedShare === null) return [`There are no alarms from ${period}.`]
  const [median, p90] = [durationText(total.ackMedianMs), durationText(total.ackP90Ms)]
  return [
    ...facts([
      ['Period', period],
      ['Alarms', total.alarms],
      ['Acknowledged', total.acknowledged],
      ['Time to acknowledge', median && `median ${median}, 90th percentile ${p90}`],
      ['Escalated', `${total.escalated} (${(100 * total.escalatedShare).toFixed(1)} %)`],
    ]),
    '',
    ...table<AlarmSourceFigures>(sources, [{ title: 'source', value: (row) => row.name }, ...figureColumns]),
    '',
    ...table<AlarmDay>(
      days.filter(({ alarms }) => alarms > 0),
      [{ title: 'day', value: (row) => row.date }, ...figureColumns],
    ),
  ]
}
