/** Sends a user's preferences to that user's own connections. */
import type { ServerFrame } from '@holdfast/api/contract/frames'
import { operations } from '@holdfast/api/contract/operations'
import type { ChannelViews } from '../services/messaging/channels/channel-views.ts'
import type { Directory } from '../state/directory.ts'
import { accountScope } from '../state/preferences.ts'
import { keyOf } from '../state/record-key.ts'
import type { Connection } from './connection.ts'
import type { Gateway } from './gateway.ts'

interface Options {
  gateway: Pick<Gateway, 'fanOut' | 'replies'>
  directory: Directory
  views: Pick<ChannelViews, 'one' | 'accountPreferences'>
}

export const knowsPreferences = ({ kinds }: Connection): boolean => kinds.includes(operations.prefer.kind)

export const preferencesFrame = (views: Options['views'], personId: string): ServerFrame => ({
  t: 'preferences',
  ...views.accountPreferences(personId),
})

/** @param id of the changed record */
export function tellPreference({ gateway, directory, views }: Options, id: string): void {
  const [personId = '', channelId = ''] = keyOf('preference', id)
  const personNo = directory.people.get(personId)?.no ?? 0
  const connections = [...gateway.fanOut.ofPerson(personNo)].filter(knowsPreferences)
  if (connections.length === 0) return
  const channel = views.one(channelId, personNo)
  if (channel === null && channelId !== accountScope) return
  const frame: ServerFrame = channel
    ? { t: 'channel', change: 'updated', channel }
    : preferencesFrame(views, personId)
  const text = JSON.stringify(frame)
  // Queued like the `ack`, so that both arrive in one WebSocket message.
  for (const connection of connections) gateway.replies.push(connection, text)
}
