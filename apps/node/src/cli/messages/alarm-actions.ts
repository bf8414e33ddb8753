/** The options of `holdfast acks` that act on an alarm. */
import type { Api } from '@holdfast/api/client/api'
import { handOver } from '@holdfast/api/client/hand-over'
import { createMessageIds } from '@holdfast/api/client/message-id'
import { type MessageRef, targetFields } from '@holdfast/api/client/queued'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { type Command, Option } from 'commander'
import { CommandError } from '../errors.ts'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { stateText } from './alarm-table.ts'
import { changeTimeoutMs, demandStore, queuedText } from './conversation.ts'
import { findAlarm, locate, type TypedAlarm } from './find-alarm.ts'

export interface ActionFlags extends RemoteFlags {
  remind?: true
  cancel?: true
  clear?: true
  handBack?: true
  escalate?: true
  seenSafe?: string
  undoSeenSafe?: string
  endHelp?: true
}

export interface Located {
  api: Api
  channel: string
  message: MessageRef
}

/** An operation without its target, and the text that confirms it. */
export type Plan = { done: string } & (
  | { t: 'acknowledge'; shown?: string; answer?: 'safe' | 'help' }
  | { t: 'remind' | 'cancelAlarm' | 'clearAlarm' | 'handBackAlarm' }
  | { t: 'escalateAlarm'; step: number }
  | { t: 'markSafe'; person: string; shown?: string; endsHelp?: true; remove?: boolean }
)

const actionOptions = {
  remind: ['--remind', 'ring the recipients who have not acknowledged'],
  cancel: ['--cancel', 'cancel the alarm: it stops ringing and does not escalate'],
  clear: ['--clear', 'report the fault of a taken alarm as fixed, so that it does not ring again'],
  handBack: ['--hand-back', 'let a taken alarm ring again for the others, with a new deadline'],
  escalate: ['--escalate', 'escalate to the next step now, instead of at the deadline'],
  seenSafe: ['--seen-safe <person>', 'answer a roll call for a person whom you have seen safe'],
  undoSeenSafe: ['--undo-seen-safe <person>', 'undo --seen-safe'],
} as const
const actionNames = Object.keys(actionOptions) as (keyof typeof actionOptions)[]

export function withActionOptions(command: Command): Command {
  for (const [index, name] of actionNames.entries()) {
    const [flags, description] = actionOptions[name]
    command.addOption(new Option(flags, description).conflicts(['csv', ...actionNames.slice(0, index)]))
  }
  return command.option('--end-help', "with --seen-safe, also end the person's request for help")
}

export const hasAction = (flags: ActionFlags): boolean =>
  flags.endHelp === true || actionNames.some((name) => flags[name] !== undefined)

export async function performOnAlarm(
  alarm: TypedAlarm,
  flags: RemoteFlags,
  planFor: (located: Located) => Promise<Plan>,
): Promise<void> {
  await using remote = await openRemote(flags)
  const { client, channel, message } = await locate(remote, alarm)
  demandStore(client)
  const target = { channel, ...targetFields(message) }
  const { done: doneText, ...fields } = await planFor({ api: remote.api, channel, message })
  const signal = AbortSignal.timeout(changeTimeoutMs)
  const done = await handOver(client, createMessageIds()(), (id) =>
    client.perform({ ...fields, ...target }, { id, signal }),
  )
  const isQueued = 'pending' in done
  if (flags.json) printJson({ ...target, at: done.at, ...(isQueued && { pending: true }) })
  else print(isQueued ? `${doneText} ${queuedText}` : doneText)
}

/** A site queues an operation without checking the alarm's state, so that is checked here. @throws CommandError */
export async function planAction(located: Located, flags: ActionFlags): Promise<Plan> {
  if (flags.endHelp && flags.seenSafe === undefined) throw new CommandError('--end-help needs --seen-safe.')
  if (flags.remind) return { t: 'remind', done: 'Reminded the recipients who have not acknowledged.' }
  if (flags.cancel) return { t: 'cancelAlarm', done: 'Cancelled the alarm.' }
  if (flags.clear) return { t: 'clearAlarm', done: 'Cleared the alarm.' }
  if (!flags.handBack && !flags.escalate) return await planSighting(located, flags)
  const alarm = await findAlarm(located.api, located.channel, located.message)
  if (alarm === undefined) throw new CommandError('This message does not ask for acknowledgement.')
  if (!alarm.actions.includes(flags.handBack ? 'handBack' : 'escalate')) throw notOffered(alarm, flags)
  return flags.handBack
    ? { t: 'handBackAlarm', done: 'Handed back the alarm. It rings again, with a new deadline.' }
    : { t: 'escalateAlarm', step: alarm.step, done: 'Escalated the alarm.' }
}

function notOffered(alarm: AlarmView, { handBack }: ActionFlags): CommandError {
  const rule = handBack
    ? 'You cannot hand back this alarm. That is for the person who took it, its sender and the managers, while it is active or for 1 hour after an event.'
    : 'You cannot escalate this alarm. It must be ringing, and have its deadline or a further step ahead. Only the sender and the managers escalate an alarm for everyone.'
  return new CommandError(`${rule} Its state: ${stateText(alarm)}.`)
}

async function planSighting({ api, channel, message }: Located, flags: ActionFlags): Promise<Plan> {
  const name = (flags.seenSafe ?? flags.undoSeenSafe ?? '').replace(/^@/, '')
  const target = typeof message === 'number' ? { channel, seq: message } : { channel, ...message }
  const { alarm, recipients } = await api.alarms.recipients.query(target)
  if (!alarm.ack.rollCall) throw new CommandError('This alarm is not a roll call.')
  if (!alarm.actions.includes('markSafe')) throw new CommandError('This roll call has ended.')
  const found = recipients.find(({ person, personId }) => person === name.toLowerCase() || personId === name)
  if (found === undefined || found.viaEscalation)
    throw new CommandError(`This roll call does not ask "${name}". 'holdfast acks' lists its recipients.`)
  const { personId: person, displayName, seenSafeBy, needsHelp, acknowledged } = found
  const mark = { t: 'markSafe', person, shown: alarm.revision } as const
  if (flags.undoSeenSafe !== undefined) {
    if (seenSafeBy === undefined) throw new CommandError(`Nobody has marked ${displayName} as seen safe.`)
    return { ...mark, remove: true, done: `${displayName} is no longer marked as seen safe.` }
  }
  if (needsHelp && !flags.endHelp)
    throw new CommandError(`${displayName} has asked for help. If that is no longer needed, add --end-help.`)
  const done =
    acknowledged && !needsHelp ? `${displayName} is already safe.` : `Marked ${displayName} as seen safe.`
  return { ...mark, ...(flags.endHelp && { endsHelp: true }), done }
}
