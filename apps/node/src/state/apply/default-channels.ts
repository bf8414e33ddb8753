/** Default channels: new people join them. */

import { limits } from '@holdfast/api/contract/limits'
import { makeDefaultRefusal } from '@holdfast/api/contract/permissions/channels'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { joinsDefaultChannels } from '../default-channels.ts'
import { storeSetting } from '../store-setting.ts'
import { actsByRole, announceDefault } from './access-notices.ts'
import { changeMembers, readFrom } from './members.ts'

function insertMember(applying: Applying, channelId: string, personId: string): void {
  applying.run(
    "INSERT INTO channel_member (channelId, personId, role, addedAt) VALUES (?, ?, 'member', ?)",
    channelId,
    personId,
    applying.at,
  )
}

/**
 * Adds a new person to the default channels, without a notice: an import would post one per person. Only an open channel shows its
 * history, because the administrator who creates an account can sign in to it.
 * @returns the ids of the channels
 */
export function joinDefaultChannels(applying: Applying, personId: string): string[] {
  const { directory } = applying
  const person = directory.people.get(personId)
  if (person === undefined || !joinsDefaultChannels(person)) return []
  return directory.settings.get('defaultChannels').flatMap((channelId) => {
    const channel = directory.channels.get(channelId)
    if (channel === undefined || channel.archivedAt !== null) return []
    insertMember(applying, channelId, personId)
    if (channel.kind !== 'open') readFrom(applying, { channelId, personId, seq: channel.head + 1 })
    applying.changed('channel', channelId, [personId])
    return [channelId]
  })
}

const setDefault: Handler<{ id: string; isDefault: boolean; addEveryone: boolean }> = (
  applying,
  p,
  actor,
) => {
  const { directory } = applying
  const channel = directory.channels.get(p.id)
  if (channel === undefined || channel.kind === 'direct')
    return refuse('not-found', 'There is no such channel.')
  const others = directory.settings.get('defaultChannels').filter((id) => id !== p.id)
  if (p.isDefault) {
    demand(makeDefaultRefusal({ kind: channel.kind, archived: channel.archivedAt !== null }))
    if (others.length >= limits.defaultChannels)
      refuse('too-many', `A facility can have at most ${limits.defaultChannels} default channels.`)
  }
  const isNew = p.isDefault && !directory.settings.get('defaultChannels').includes(p.id)
  storeSetting(applying, 'defaultChannels', p.isDefault ? [...others, p.id] : others)
  // The order of the directory differs between nodes.
  const added = (p.isDefault && p.addEveryone ? [...directory.people.values()] : [])
    .filter((each) => each.status === 'active' && joinsDefaultChannels(each) && !channel.members.has(each.no))
    .sort((a, b) => a.no - b.no)
  const person = directory.people.get(actor.id)
  if (isNew && person && actsByRole({ channel, person })) announceDefault(applying, { channel, person })
  if (added.length > 0)
    changeMembers(applying, { channels: [p.id], actor }, () => {
      for (const { id } of added) insertMember(applying, p.id, id)
    })
  applying.audit(actor, {
    action: 'channel.default-changed',
    target: p.id,
    detail: { name: channel.name, isDefault: p.isDefault, added: added.length },
  })
}

export const defaultChannelHandlers = {
  'channel.setDefault': { apply: setDefault, by: 'person' },
} satisfies Handlers
