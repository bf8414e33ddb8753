/** `holdfast ack`, `acks` and `alarms`. */
import type { Api } from '@holdfast/api/client/api'
import { csvLines } from '@holdfast/api/client/csv-lines'
import { handOver } from '@holdfast/api/client/hand-over'
import { createMessageIds } from '@holdfast/api/client/message-id'
import { type MessageRef, targetFields } from '@holdfast/api/client/queued'
import type { AlarmRecipient, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { UnreachableQuery } from '@holdfast/api/contract/alarms'
import { formatDeadline } from '@holdfast/api/contract/deadline'
import { clientIdSchema } from '@holdfast/api/contract/names'
import { type Command, Option } from 'commander'
import { matching, oneOf } from '../arguments.ts'
import { demandCurrentNode } from '../duty/common.ts'
import { CommandError } from '../errors.ts'
import { type Column, count, dateTime, note, print, printExact, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { ask } from '../secrets.ts'
import { type ReportFlags, reportRequest, showReport, withReportOptions } from './alarm-report.ts'
import { changeTimeoutMs, channelId, demandStore, queuedText } from './conversation.ts'
import { findMessage, messageArgument, type TypedMessage } from './message-argument.ts'
import { WaitingEntries } from './waiting-entries.ts'

const channelText = 'channel name or id, or @name for a direct conversation'
/** Characters of an alarm's text in the table. The whole text of an open alarm follows below it. */
const previewLength = 50

interface AnswerFlags extends RemoteFlags {
  answer?: 'safe' | 'help'
  revision?: string
}

interface AcksFlags extends RemoteFlags {
  csv?: true
  remind?: true
  cancel?: true
  clear?: true
}

const onAlarm = (name: string): Command =>
  remoteCommand(name)
    .argument('<channel>', channelText)
    .argument('<seq>', 'sequence number of the alarm, or ID of a queued message', messageArgument)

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
      '\nAt a terminal, an updated alarm is shown and needs confirmation. Scripts acknowledge the current text unless they pass --revision.',
    )
    .action((reference: string, typed: TypedMessage, flags: AnswerFlags) =>
      perform('acknowledge', { reference, typed }, flags),
    )

export const acksCommand = (): Command =>
  onAlarm('acks')
    .addOption(new Option('--csv', 'print the recipients as CSV').conflicts(['json', 'remind', 'cancel']))
    .addOption(new Option('--remind', 'ring the recipients who have not acknowledged').conflicts('cancel'))
    .option('--cancel', 'cancel the alarm: it stops ringing and does not escalate')
    .addOption(
      new Option(
        '--clear',
        'report the fault of a taken alarm as fixed, so that it does not ring again',
      ).conflicts(['csv', 'remind', 'cancel']),
    )
    .addHelpText(
      'after',
      "\nExcept for --clear, only the sender and the channel's managers can use this command.",
    )
    .action((reference: string, typed: TypedMessage, flags: AcksFlags) =>
      flags.remind || flags.cancel || flags.clear
        ? perform(
            flags.remind ? 'remind' : flags.clear ? 'clearAlarm' : 'cancelAlarm',
            { reference, typed },
            flags,
          )
        : listRecipients({ reference, typed }, flags),
    )

export const alarmsCommand = (): Command =>
  withReportOptions(listCommand()).action(async (reference: string | undefined, flags: ReportFlags) => {
    const report = await reportRequest(reference, flags)
    await (report === null ? listAlarms(reference, flags) : showReport(report.channel, flags))
  })

const listCommand = (): Command =>
  remoteCommand('alarms')
    .argument('[channel]', `${channelText}; default: all your channels`)
    .option('--all', 'include closed alarms')
    .addOption(new Option('--taken', 'list the alarms that were taken but not cleared').conflicts('all'))

interface TypedAlarm {
  reference: string
  typed: TypedMessage
}

async function locate(remote: Awaited<ReturnType<typeof openRemote>>, { reference, typed }: TypedAlarm) {
  const waiting = new WaitingEntries()
  const client = await remote.connect({ follow: () => false }, (opened) => waiting.hear(opened))
  const channel = await channelId(client, remote.api, reference)
  const message: MessageRef = await findMessage(client, waiting, channel, typed)
  return { client, channel, message }
}

const doneTexts = {
  acknowledge: 'Acknowledged.',
  remind: 'Reminded the recipients who have not acknowledged.',
  cancelAlarm: 'Cancelled the alarm.',
  clearAlarm: 'Cleared the alarm.',
} as const

async function perform(t: keyof typeof doneTexts, alarm: TypedAlarm, flags: AnswerFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { client, channel, message } = await locate(remote, alarm)
  demandStore(client)
  if (t === 'clearAlarm') await demandCurrentNode(remote.api)
  const target = { channel, ...targetFields(message) }
  const view = t === 'acknowledge' && !flags.json ? await findAlarm(remote.api, channel, message) : undefined
  const shown = view ? await revisionToAcknowledge(view, flags) : flags.revision
  const signal = AbortSignal.timeout(changeTimeoutMs)
  const reply = {
    ...(shown && { shown }),
    ...(flags.answer && { answer: flags.answer }),
  }
  const doneText = flags.answer === 'help' ? 'Requested help.' : doneTexts[t]
  const done = await handOver(client, createMessageIds()(), (id) =>
    client.perform({ t, ...target, ...reply }, { id, signal }),
  )
  const isQueued = 'pending' in done
  if (flags.json) printJson({ ...target, at: done.at, ...(isQueued && { pending: true }) })
  else print(isQueued ? `${doneText} ${queuedText}` : doneText)
}

async function findAlarm(api: Api, channel: string, message: MessageRef): Promise<AlarmView | undefined> {
  if (typeof message === 'number')
    return (await api.alarms.list.query({ channel, seqs: [message] })).alarms[0]
  const { alarms } = await api.alarms.list.query({ channel })
  return alarms.find(({ from, id }) => from === message.from && id === message.id)
}

/**
 * The sequence names the alarm, whose text may differ from that of the message, so an updated text is shown.
 * @returns undefined: whichever revision is current
 * @throws CommandError if the user declines
 */
async function revisionToAcknowledge(view: AlarmView, flags: AnswerFlags): Promise<string | undefined> {
  const isUpdated = view.revision !== undefined && view.revision !== view.id
  if (isUpdated)
    note(`The alarm was ${view.reopened ? 'reopened' : 'updated'}. Its current text:\n${view.text}`)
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
  if (flags.csv) return printExact(recipientsCsv(recipients))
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
      { title: 'reachable', value: (row) => row.reachable ?? 'no' },
      ...(recipients.some(remark) ? [{ title: 'note', value: remark }] : []),
    ],
  })
}

const rank = ({ needsHelp, acknowledged }: AlarmRecipient): number => (needsHelp ? 0 : acknowledged ? 2 : 1)

function remark({ needsHelp, viaEscalation, hasLeft, silenced, standby }: AlarmRecipient): string | null {
  if (needsHelp) return 'NEEDS HELP'
  if (viaEscalation) return 'took an escalation'
  return hasLeft ? 'left or suspended' : silenced ? 'muted or quiet hours' : standby ? 'standby' : null
}

function recipientsCsv(recipients: readonly AlarmRecipient[]): string {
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
  ] as const
  const rows = recipients.map((each) => ({
    ...{ needsHelp: false, silenced: false, viaEscalation: false, hasLeft: false },
    ...each,
    acknowledgedAt: each.acknowledgedAt === null ? null : new Date(each.acknowledgedAt).toISOString(),
  }))
  return csvLines([[...columns], ...rows.map((row) => columns.map((column) => row[column]))])
}

const emptyTexts = {
  all: 'There are no alarms.',
  open: 'There are no open alarms.',
  taken: 'No taken alarm waits to be cleared.',
} as const

async function listAlarms(
  reference: string | undefined,
  flags: RemoteFlags & { all?: true; taken?: true },
): Promise<void> {
  await using remote = await openRemote(flags)
  if (flags.taken) await demandCurrentNode(remote.api)
  const state = flags.all ? 'all' : flags.taken ? 'taken' : 'open'
  const channel =
    reference && (await channelId(await remote.connect({ follow: () => false }), remote.api, reference))
  const { alarms, total = 0 } = await remote.api.alarms.list.query({
    state,
    ...(channel && { channel }),
  })
  printRows<AlarmView>(alarms, {
    json: flags.json,
    empty: emptyTexts[state],
    columns: alarmColumns(alarms),
  })
  if (total > alarms.length)
    note(
      `holdfast: These are the newest ${alarms.length} of ${total} ${flags.taken ? 'taken' : 'open'} alarms.`,
    )
  for (const { channelName, channel, seq, id, text, closed } of flags.json ? [] : alarms)
    if (closed === null && [...text].length > previewLength)
      print(`\n${channelName ?? channel} ${seq || id}:\n${text.replaceAll(/^/gm, '  ')}`)
}

export const alarmColumns = (alarms: readonly AlarmView[]): Column<AlarmView>[] => [
  { title: 'channel', value: (row) => row.channelName ?? row.channel },
  { title: 'seq', value: (row) => row.seq || row.id, right: true },
  { title: 'sent', value: (row) => dateTime(row.at) },
  { title: 'sender', value: (row) => row.senderName },
  { title: 'state', value: stateText },
  { title: 'acknowledged', value: (row) => `${row.acknowledged} of ${row.recipients}`, right: true },
  { title: 'you', value: (row) => (row.standby && row.mine === 'waiting' ? 'standby' : row.mine) },
  ...(alarms.some(({ onDuty }) => onDuty) ? [{ title: 'on duty', value: onDutyText }] : []),
  { title: 'text', value: preview },
]

const onDutyText = ({ onDuty }: AlarmView): string | null => onDuty?.join(', ') ?? null

function preview({ text, grouped }: AlarmView): string {
  const characters = [...text.replaceAll(/\s+/g, ' ')]
  const shown = characters.slice(0, previewLength).join('') + (characters.length > previewLength ? '…' : '')
  return grouped > 0 ? `${shown} (+${grouped})` : shown
}

function stateText(alarm: AlarmView): string {
  const { closed, silencedUntil, reopened, reopensAt } = alarm
  if (closed === null && silencedUntil) return `silenced until ${dateTime(silencedUntil)}`
  if (closed === null && reopened) return `reopened, ${progressText(alarm)}`
  return progressText(alarm) + (reopensAt ? `, reopens ${dateTime(reopensAt)}` : '')
}

function progressText({
  closed,
  remainingMs,
  step,
  ack,
  takenBy,
  clearedAt,
  helpRequests,
}: AlarmView): string {
  if (closed?.reason === 'all-clear') return 'cleared'
  if (closed?.reason === 'acknowledged' && ack.from === 'any' && takenBy)
    return `taken by ${takenBy.displayName}${clearedAt === undefined ? '' : ', cleared'}`
  if (closed !== null) return closed.reason
  if (helpRequests) return `open with ${count(helpRequests, 'help request')}`
  if (step > 0) return `escalated to step ${step}`
  if (remainingMs === 0) return 'overdue'
  const unitMs = remainingMs > 7_200_000 ? 3_600_000 : remainingMs > 120_000 ? 60_000 : 1000
  return `due in ${formatDeadline(Math.round(remainingMs / unitMs) * unitMs)}`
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
  const silenced = (query.priority ?? 'urgent') === 'urgent' ? '' : ', muted channel or quiet hours'
  note(
    `holdfast: ${total} of ${count(recipients, 'recipient')} cannot be rung now (no connected pager or chat${silenced}): ${names.join(', ')}`,
  )
}
