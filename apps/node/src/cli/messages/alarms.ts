/** `holdfast ack`, `acks` and `alarms`. */
import type { Api } from '@holdfast/api/client/api'
import { csvLines } from '@holdfast/api/client/csv-lines'
import type { AlarmRecipient, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { UnreachableQuery } from '@holdfast/api/contract/alarms'
import { clientIdSchema } from '@holdfast/api/contract/names'
import { exportedStatus } from '@holdfast/api/contract/recipient-status'
import { type Command, Option } from 'commander'
import { matching, oneOf } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { count, dateTime, note, print, printExact, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { ask } from '../secrets.ts'
import {
  type ActionFlags,
  hasAction,
  type Located,
  type Plan,
  performOnAlarm,
  planAction,
  withActionOptions,
} from './alarm-actions.ts'
import { type ReportFlags, reportRequest, showReport, withReportOptions } from './alarm-report.ts'
import { alarmColumns, hasMoreText, onDutyText, stateText, wholeText } from './alarm-table.ts'
import { showTimeline, type TimelineFlags, timelineRequest, withTimeline } from './alarm-timeline.ts'
import { changeTimeoutMs, channelId } from './conversation.ts'
import { channelText, findAlarm, locate, onAlarm, type TypedAlarm } from './find-alarm.ts'
import type { TypedMessage } from './message-argument.ts'
import { noteUnstored } from './unstored-lines.ts'

interface AnswerFlags extends RemoteFlags {
  answer?: 'safe' | 'help'
  revision?: string
}

interface AcksFlags extends ActionFlags {
  csv?: true
}

export const ackCommand = (): Command =>
  onAlarm('ack')
    .option('--answer <answer>', 'answer to a roll call: safe or help', oneOf(['safe', 'help']))
    .option(
      '--revision <id>',
      "fail if the alarm has changed since this revision of 'holdfast alarms --json'",
      matching(clientIdSchema),
    )
    .addHelpText(
      'after',
      '\nA cleared alarm stays listed until someone acknowledges it. At a terminal, an updated alarm is shown with its earlier texts and needs confirmation. Scripts acknowledge the current text unless they pass --revision.',
    )
    .action((reference: string, typed: TypedMessage, flags: AnswerFlags) =>
      performOnAlarm({ reference, typed }, flags, (located) => planAnswer(located, flags)),
    )

export const acksCommand = (): Command =>
  withActionOptions(
    onAlarm('acks').addOption(new Option('--csv', 'print the recipients as CSV').conflicts('json')),
  )
    .addHelpText(
      'after',
      "\nRecipients can use --clear, --hand-back and --escalate. The rest of this command is for the sender and the channel's managers.",
    )
    .action((reference: string, typed: TypedMessage, flags: AcksFlags) =>
      hasAction(flags)
        ? performOnAlarm({ reference, typed }, flags, (located) => planAction(located, flags))
        : listRecipients({ reference, typed }, flags),
    )

export const alarmsCommand = (): Command =>
  withTimeline(withReportOptions(listCommand())).action(
    async (
      reference: string | undefined,
      rest: string[],
      flags: ReportFlags & TimelineFlags,
      command: Command,
    ) => {
      const alarm = timelineRequest(reference, rest, flags, command)
      if (alarm !== null) return await showTimeline(alarm, flags)
      const report = await reportRequest(reference, flags)
      await (report === null ? listAlarms(reference, flags) : showReport(report.channel, flags))
    },
  )

const listCommand = (): Command =>
  remoteCommand('alarms')
    .argument('[channel]', `${channelText}; default: all your channels`)
    .option('--all', 'include taken and ended alarms')
    .addOption(new Option('--taken', 'list the alarms that were taken but not cleared').conflicts('all'))
    .addOption(
      new Option(
        '--unacknowledged',
        'with --json, include the cleared alarms that nobody has acknowledged, as the table does',
      ).conflicts(['all', 'taken']),
    )

async function planAnswer({ api, channel, message }: Located, flags: AnswerFlags): Promise<Plan> {
  const { answer } = flags
  const view = flags.json ? undefined : await findAlarm(api, channel, message)
  const shown = view ? await revisionToAcknowledge(view, flags) : flags.revision
  const done = answer === 'help' ? 'Requested help.' : 'Acknowledged.'
  return { t: 'acknowledge', ...(shown && { shown }), ...(answer && { answer }), done }
}

/**
 * The sequence names the alarm, whose text may differ from that of the message, so an updated or cleared alarm is shown.
 * @returns undefined: whichever revision is current
 * @throws CommandError if the user declines
 */
async function revisionToAcknowledge(view: AlarmView, flags: AnswerFlags): Promise<string | undefined> {
  const isUpdated =
    view.state !== 'ended' && (view.revision !== view.id || Boolean(view.earlierTexts?.length))
  if (view.state === 'ended')
    note("This alarm has already ended. 'holdfast alarms' lists the unacknowledged ones.")
  else if (view.summary) note(`These events arrived during a silence:\n${wholeText(view)}`)
  else if (view.state === 'cleared') note(`The source has already cleared this alarm:\n${wholeText(view)}`)
  else if (isUpdated || view.textSeq !== undefined)
    note(
      `The alarm was ${view.handedBackBy ? 'handed back' : view.reopened ? 'reopened' : 'updated'}. Its current text:\n${wholeText(view)}`,
    )
  const isInteractive = process.stdin.isTTY && process.stdout.isTTY && process.stderr.isTTY
  // A request for help must not wait for a prompt.
  if (!isInteractive || flags.revision || flags.answer === 'help') return flags.revision
  if (isUpdated && !/^y(es)?$/i.test((await ask('Acknowledge this text? Type yes or no: ')).trim()))
    throw new CommandError('The alarm was not acknowledged.')
  return view.revision
}

async function listRecipients(typed: TypedAlarm, flags: AcksFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { channel, message } = await locate(remote, typed)
  const target = typeof message === 'number' ? { channel, seq: message } : { channel, ...message }
  const { alarm, recipients } = await remote.api.alarms.recipients.query(target)
  if (flags.csv) return printExact(recipientsCsv(recipients, alarm))
  if (!flags.json)
    print(`Alarm ${stateText(alarm)}; ${alarm.acknowledged} of ${alarm.recipients} acknowledged.`)
  if (!flags.json && alarm.onDuty) print(`On duty: ${onDutyText(alarm)}.`)
  printRows<AlarmRecipient>(flags.json ? recipients : recipients.toSorted((a, b) => rank(a) - rank(b)), {
    json: flags.json,
    empty: 'This alarm has no recipients.',
    columns: [
      { title: 'person', value: (row) => row.person },
      { title: 'site', value: (row) => row.site },
      { title: 'received', value: (row) => (row.received ? 'yes' : 'no') },
      { title: 'read', value: (row) => (row.read ? 'yes' : 'no') },
      {
        title: 'acknowledged',
        value: (row) => (row.acknowledgedAt === null ? 'no' : dateTime(row.acknowledgedAt)),
      },
      { title: 'reachable', value: reachText },
      ...(recipients.some(remark) ? [{ title: 'note', value: remark }] : []),
    ],
  })
}

const rank = ({ needsHelp, acknowledged }: AlarmRecipient): number => (needsHelp ? 0 : acknowledged ? 2 : 1)

function reachText({ reachable, unreachableReason = 'not-connected' }: AlarmRecipient): string {
  return reachable ?? (unreachableReason === 'not-connected' ? 'no' : `no (${unreachableReason})`)
}

function remark({ needsHelp, seenSafeBy, viaEscalation, hasLeft, standby }: AlarmRecipient): string | null {
  if (needsHelp) return 'NEEDS HELP'
  if (seenSafeBy !== undefined) return `Seen safe by ${seenSafeBy}`
  if (viaEscalation) return 'took an escalation'
  return hasLeft ? 'left or suspended' : standby ? 'standby' : null
}

function recipientsCsv(recipients: readonly AlarmRecipient[], alarm: AlarmView): string {
  const columns = [
    'person',
    'displayName',
    'site',
    'received',
    'read',
    'acknowledged',
    'acknowledgedAt',
    'reachable',
    'needsHelp',
    'silenced',
    'viaEscalation',
    'hasLeft',
    'seenSafeBy',
    'helpRequestedAt',
    'helpEndedAt',
    'status',
  ] as const
  const time = (at: number | null = null) => (at === null ? null : new Date(at).toISOString())
  const rows = recipients.map((each) => ({
    ...{ needsHelp: false, silenced: false, viaEscalation: false, hasLeft: false, seenSafeBy: null },
    ...each,
    acknowledgedAt: time(each.acknowledgedAt),
    helpRequestedAt: time(each.helpRequestedAt),
    helpEndedAt: time(each.helpEndedAt),
    status: exportedStatus(each, alarm),
  }))
  return csvLines([[...columns], ...rows.map((row) => columns.map((column) => row[column]))])
}

const emptyTexts = {
  all: 'There are no alarms.',
  unacknowledged: 'There are no unacknowledged alarms.',
  taken: 'No taken alarm waits to be cleared.',
} as const

async function listAlarms(
  reference: string | undefined,
  flags: RemoteFlags & { all?: true; taken?: true; unacknowledged?: true },
): Promise<void> {
  await using remote = await openRemote(flags)
  const selected = flags.all ? 'all' : flags.taken ? 'taken' : 'unacknowledged'
  // Scripts rely on getting only open alarms.
  const state = selected === 'unacknowledged' && flags.json && !flags.unacknowledged ? 'open' : selected
  const channel =
    reference && (await channelId(await remote.connect({ follow: () => false }), remote.api, reference))
  const scope = channel ? { channel } : {}
  const { alarms, total = 0 } = await remote.api.alarms.list.query({ ...scope, state })
  printRows<AlarmView>(alarms, {
    json: flags.json,
    empty: emptyTexts[selected],
    columns: alarmColumns(alarms),
  })
  await noteUnstored(remote.api, channel ? [channel] : undefined)
  if (total > alarms.length)
    note(`holdfast: These are the newest ${alarms.length} of ${total} ${state} alarms.`)
  for (const alarm of flags.json ? [] : alarms.filter(hasMoreText))
    print(`\n${alarm.channelName ?? alarm.channel} ${alarm.seq || alarm.id}:\n${wholeText(alarm)}`)
}

/** For an alarm that waits for everyone by default. It is already sent, so a failed query only omits the hint. */
export async function hintAtRingFirst(api: Api, channel: string): Promise<void> {
  const signal = AbortSignal.timeout(changeTimeoutMs)
  const found = await api.duty.list.query(undefined, { signal }).catch(() => null)
  const names = found?.roles
    .filter(({ ringsFirstIn }) => ringsFirstIn.includes(channel))
    .map(({ name }) => name)
  if (names?.length)
    note(`holdfast: This alarm rings everyone. To ring ${names.join(', ')} first, use --ack-from any.`)
}

/** The alarm is already sent, so a failure of this query is no failure of the command. */
export async function tellOfUnreachable(api: Api, query: UnreachableQuery): Promise<void> {
  const signal = AbortSignal.timeout(changeTimeoutMs)
  const found = await api.alarms.unreachable.query(query, { signal }).catch(() => null)
  if (found?.recipients === 0)
    note('holdfast: This channel has no other people, so nobody can acknowledge the alarm.')
  if (found === null || found.total === 0) return
  const { recipients, total, people } = found
  const names = [
    ...people.map(({ displayName }) => displayName),
    ...(total > people.length ? [`${total - people.length} more`] : []),
  ]
  note(
    `holdfast: ${total} of ${count(recipients, 'recipient')} cannot be rung now (no pager or chat that can sound): ${names.join(', ')}`,
  )
}
