/** `holdfast alarms report`. It is not a subcommand, because `report` can also be the channel of `holdfast alarms CHANNEL`. */

import { alarmReportCsv } from '@holdfast/api/client/alarm-report-csv'
import {
  type AlarmDay,
  type AlarmFigures,
  type AlarmFlood,
  type AlarmReport,
  type AlarmSourceFigures,
  alarmReportLimits,
  type LongStandingFault,
} from '@holdfast/api/contract/alarm-report-view'
import { localTimeZone, timeZoneWarning } from '@holdfast/api/contract/time-zone'
import { type Command, Option } from 'commander'
import { UsageError } from '../errors.ts'
import { type Column, dateTime, facts, note, print, printExact, printJson, table } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { date, durationIn, timeZone, warn } from '../time-arguments.ts'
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

const reportOptions = (): Option[] => [
  new Option('--report', 'print the alarm report, like "holdfast alarms report"'),
  new Option('--channel <channel>', 'report: only this channel'),
  new Option('--days <count>', `report: number of days; default: ${alarmReportLimits.defaultDays}`)
    .argParser(durationIn('d', 1, alarmReportLimits.days))
    .conflicts('from'),
  new Option('--from <date>', 'report: first day, such as 2027-03-01').argParser(date),
  new Option('--to <date>', 'report: last day, which is included; default: today').argParser(date),
  new Option('--time-zone <zone>', "report: time zone of the days; default: this computer's").argParser(
    timeZone,
  ),
  new Option('--csv', 'report: print CSV').conflicts('json'),
]

const help = `
"holdfast alarms report" shows alarms per day, time to acknowledge, escalations, priorities, floods,
long-standing faults and the noisiest sources.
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
  const { days, from, to, timeZone = localTimeZone() } = flags
  const report = await remote.api.alarms.report.query({ channel, days, from, to, timeZone })
  warn(timeZoneWarning(timeZone))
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

const percent = (share: number | null): string => `${(100 * (share ?? 0)).toFixed(1)} %`

const prioritiesText = ({ priorities }: AlarmFigures): string =>
  Object.entries(priorities)
    .map(([name, { alarms, share }]) => `${name} ${alarms} (${percent(share)})`)
    .join(', ')

const floodLines = ({ floods }: AlarmReport): string[] =>
  floods.count > 0
    ? [
        '',
        ...table<AlarmFlood>(floods.largest, [
          { title: 'flood', value: (row) => dateTime(row.from) },
          { title: 'duration', value: (row) => durationText(row.to - row.from), right: true },
          { title: 'alarms', value: (row) => row.alarms, right: true },
          { title: 'most in 10 min', value: (row) => row.peak, right: true },
        ]),
      ]
    : []

const longStandingLines = ({ longStanding }: AlarmReport): string[] =>
  longStanding.count > 0
    ? [
        '',
        ...table<LongStandingFault>(longStanding.longest, [
          { title: 'long-standing fault', value: (row) => row.source.name },
          { title: 'channel', value: (row) => row.channelName ?? row.channel },
          { title: 'seq', value: (row) => row.seq, right: true },
          { title: 'since', value: (row) => dateTime(row.since) },
          { title: 'duration', value: (row) => durationText(row.durationMs), right: true },
          { title: 'cleared', value: (row) => (row.clearedAt === null ? 'no' : dateTime(row.clearedAt)) },
        ]),
      ]
    : []

function reportLines(report: AlarmReport): string[] {
  const { from, to, timeZone, total, days, sources, floods, longStanding } = report
  const period = `${from} to ${to} (${timeZone})`
  if (total.alarms === 0) return [`There are no alarms from ${period}.`, ...longStandingLines(report)]
  const [median, p90] = [durationText(total.ackMedianMs), durationText(total.ackP90Ms)]
  return [
    ...facts([
      ['Period', period],
      ['Alarms', total.alarms],
      ['Acknowledged', total.acknowledged],
      ['Time to acknowledge', median && `median ${median}, 90th percentile ${p90}`],
      ['Escalated', `${total.escalated} (${percent(total.escalatedShare)})`],
      ['Priorities', prioritiesText(total)],
      ['Floods', `${floods.count} (more than 10 alarms in 10 minutes)`],
      ['Long-standing faults', `${longStanding.count} (active for over 24 hours)`],
    ]),
    ...floodLines(report),
    ...longStandingLines(report),
    '',
    ...table<AlarmSourceFigures>(sources, [{ title: 'source', value: (row) => row.name }, ...figureColumns]),
    '',
    ...table<AlarmDay>(
      days.filter(({ alarms }) => alarms > 0),
      [{ title: 'day', value: (row) => row.date }, ...figureColumns],
    ),
  ]
}
