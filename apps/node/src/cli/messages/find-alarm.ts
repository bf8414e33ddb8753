/** Finds the alarm that a command line names. */
import type { Client } from '@holdfast/api/client'
import type { Api } from '@holdfast/api/client/api'
import type { MessageRef } from '@holdfast/api/client/queued'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { Command } from 'commander'
import { type Remote, remoteCommand } from '../remote.ts'
import { channelId } from './conversation.ts'
import { findMessage, messageArgument, type TypedMessage } from './message-argument.ts'
import { WaitingEntries } from './waiting-entries.ts'

export const channelText = 'channel name or id, or @name for a direct conversation'

export const onAlarm = (name: string): Command =>
  remoteCommand(name)
    .argument('<channel>', channelText)
    .argument('<seq>', 'sequence number of the alarm, or ID of a queued message', messageArgument)

export interface TypedAlarm {
  reference: string
  typed: TypedMessage
}

export async function locate(
  remote: Remote,
  { reference, typed }: TypedAlarm,
): Promise<{ client: Client; channel: string; message: MessageRef }> {
  const waiting = new WaitingEntries()
  const client = await remote.connect({ follow: () => false }, (opened) => waiting.hear(opened))
  const channel = await channelId(client, remote.api, reference)
  return { client, channel, message: await findMessage(client, waiting, channel, typed) }
}

export async function findAlarm(
  api: Api,
  channel: string,
  message: MessageRef,
): Promise<AlarmView | undefined> {
  if (typeof message === 'number')
    return (await api.alarms.list.query({ channel, seqs: [message] })).alarms[0]
  const { alarms } = await api.alarms.list.query({ channel, state: 'all' })
  return alarms.find(({ from, id }) => from === message.from && id === message.id)
}
