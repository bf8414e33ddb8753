import type { ChannelViews } from '../services/messaging/channels/channel-views.ts'
import type { Directory } from '../state/directory.ts'
import type { Gateway } from './gateway.ts'

interface Options {
  gateway: Pick<Gateway, 'connections' | 'fanOut'>
  directory: Directory
  views: Pick<ChannelViews, 'withOtherMentions'>
}

/**
 * Tells a client when its user joins or leaves a group, so that it recognises the mentions of that group. It also gets the channels in
 * which that group has unread mentions.
 */
export function tellGroups({ gateway, directory, views }: Options, changed: readonly string[]): void {
  for (const connection of gateway.connections) {
    const { personId, groups } = connection
    const isMember = (id: string) => directory.groups.get(id)?.members.has(personId) ?? false
    if (connection.personNo === 0 || changed.every((id) => isMember(id) === groups.includes(id))) continue
    connection.groups = directory.groupIdsOf(personId)
    connection.send({ t: 'groups', groups: connection.groups })
    if (!connection.listens) continue
    gateway.fanOut.inBackground([connection], () => {
      const person = directory.people.get(personId)
      if (person === undefined || connection.closed) return
      for (const channel of views.withOtherMentions(person, groups))
        connection.send({ t: 'channel', change: 'updated', channel })
    })
  }
}
