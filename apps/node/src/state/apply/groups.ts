/** Groups as the state machine changes them. A group's people are in every channel that holds it. */

import { msg } from '@holdfast/api/contract/node-text'
import { groupChangeRefusal } from '@holdfast/api/contract/permissions/channels'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { groupFactsOf } from '../group-facts.ts'
import { changeMembers } from './members.ts'
import { personOf } from './people.ts'

/**
 * @returns the IDs of the channels that contain the group
 * @throws HoldfastError `forbidden`
 */
function admitChange(applying: Applying, change: 'add' | 'remove', groupId: string, actor: Actor): string[] {
  const { directory } = applying
  const by = directory.people.get(actor.id)
  const channels = directory.channelsWithGroup(groupId).map(({ id }) => id)
  // The system's own actor has no account, and therefore no rights.
  const user = by ?? { id: actor.id, no: 0, role: 'member' }
  demand(groupChangeRefusal(change, user, groupFactsOf(directory, groupId, user)))
  return channels
}

const groupOf = (applying: Applying, id: string) =>
  applying.directory.groups.get(id) ?? refuse('not-found', msg`There is no such group.`)

function groupNameFree(applying: Applying, name: string, exceptId?: string): void {
  for (const group of applying.directory.groups.values()) {
    if (group.name === name && group.id !== exceptId)
      refuse('name-taken', msg`A group named ${name} already exists.`)
  }
}

function enterGroup(applying: Applying, { id, members }: { id: string; members: string[] }): void {
  for (const member of members) {
    personOf(applying, member)
    applying.run(
      'INSERT INTO group_member (groupId, personId) VALUES (?, ?) ON CONFLICT DO NOTHING',
      id,
      member,
    )
  }
  applying.changed('group', id, members)
}

const createGroup: Handler<{ id: string; name: string; description: string; members: string[] }> = (
  applying,
  p,
  actor,
) => {
  groupNameFree(applying, p.name)
  applying.run(
    'INSERT INTO "group" (id, name, description, createdAt) VALUES (?, ?, ?, ?)',
    p.id,
    p.name,
    p.description,
    applying.at,
  )
  enterGroup(applying, p)
  applying.audit(actor, {
    action: 'group.created',
    target: p.id,
    detail: { name: p.name, members: p.members },
  })
}

const updateGroup: Handler<{ id: string; name?: string; description?: string }> = (applying, p, actor) => {
  const group = groupOf(applying, p.id)
  if (p.name !== undefined) groupNameFree(applying, p.name, p.id)
  applying.run(
    'UPDATE "group" SET name = ?, description = ? WHERE id = ?',
    p.name ?? group.name,
    p.description ?? group.description,
    p.id,
  )
  applying.changed('group', p.id)
  applying.audit(actor, {
    action: 'group.updated',
    target: p.id,
    detail: { before: group.name, after: p.name ?? group.name },
  })
}

const removeGroup: Handler<{ id: string }> = (applying, { id }, actor) => {
  const group = groupOf(applying, id)
  changeMembers(applying, { channels: admitChange(applying, 'remove', id, actor), actor }, () => {
    applying.run('DELETE FROM "group" WHERE id = ?', id)
    applying.changed('group', id)
  })
  applying.audit(actor, { action: 'group.removed', target: id, detail: { name: group.name } })
}

const addToGroup: Handler<{ id: string; members: string[] }> = (applying, p, actor) => {
  const group = groupOf(applying, p.id)
  changeMembers(
    applying,
    { channels: admitChange(applying, 'add', p.id, actor), actor, grouped: p.members, people: p.members },
    () => enterGroup(applying, p),
  )
  applying.audit(actor, {
    action: 'group.members-added',
    target: p.id,
    detail: { name: group.name, members: p.members },
  })
}

const removeFromGroup: Handler<{ id: string; members: string[] }> = (applying, p, actor) => {
  const group = groupOf(applying, p.id)
  changeMembers(
    applying,
    { channels: admitChange(applying, 'remove', p.id, actor), actor, people: p.members },
    () => {
      for (const member of p.members)
        applying.run('DELETE FROM group_member WHERE groupId = ? AND personId = ?', p.id, member)
      applying.changed('group', p.id, p.members)
    },
  )
  applying.audit(actor, {
    action: 'group.members-removed',
    target: p.id,
    detail: { name: group.name, members: p.members },
  })
}

export const groupHandlers = {
  'group.create': { apply: createGroup, by: 'person' },
  'group.update': { apply: updateGroup, by: 'person' },
  'group.remove': { apply: removeGroup, by: 'person' },
  'group.addMembers': { apply: addToGroup, by: 'person' },
  'group.removeMembers': { apply: removeFromGroup, by: 'person' },
} satisfies Handlers
