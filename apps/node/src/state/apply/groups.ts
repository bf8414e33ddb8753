/** Groups as the state machine changes them. A group's people are in every channel that holds it. */
import { msg } from '@holdfast/api/contract/node-text'
import { allowed } from '@holdfast/api/contract/policy'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { facilitySettings } from '../facility-settings.ts'
import { coreSupports } from '../feature-gates.ts'
import { changeMembers, mayManage } from './members.ts'
import { personOf } from './people.ts'

/** Channels that hold the group, whose members the actor is about to change. @throws HoldfastError `forbidden` */
function channelsHeldBy(applying: Applying, groupId: string, actor: Actor): string[] {
  const held = applying
    .all<{ channelId: string }>('SELECT channelId FROM channel_group WHERE groupId = ?', groupId)
    .map(({ channelId }) => channelId)
  const isForbidden = (id: string) => {
    const channel = applying.directory.channels.get(id)
    return channel !== undefined && !mayManage(applying, channel, actor)
  }
  if (coreSupports(applying.directory, 'accessRules') && held.some(isForbidden))
    refuse(
      'forbidden',
      msg`This group is in a channel whose members you may not change; ask an operator, or a manager of its channels.`,
    )
  return held
}

/** Who leaves a group of which a second factor is demanded, needs none any more: that is a change of the rules. */
function demandRuler({ directory }: Applying, groupId: string, actor: Actor): void {
  const by = directory.people.get(actor.id)
  const hasRule =
    coreSupports(directory, 'accessRules') && Object.hasOwn(facilitySettings(directory).factorRules, groupId)
  if (hasRule && !(by && allowed('settings.update', by.role)))
    refuse(
      'forbidden',
      msg`Facility policy requires a second factor for this group; only someone who may change the policy can remove its members.`,
    )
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
  demandRuler(applying, id, actor)
  changeMembers(applying, { channels: channelsHeldBy(applying, id, actor), actor }, () => {
    applying.run('DELETE FROM "group" WHERE id = ?', id)
    applying.changed('group', id)
  })
  applying.audit(actor, { action: 'group.removed', target: id, detail: { name: group.name } })
}

const addToGroup: Handler<{ id: string; members: string[] }> = (applying, p, actor) => {
  const group = groupOf(applying, p.id)
  changeMembers(
    applying,
    { channels: channelsHeldBy(applying, p.id, actor), actor, grouped: p.members, people: p.members },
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
  demandRuler(applying, p.id, actor)
  changeMembers(
    applying,
    { channels: channelsHeldBy(applying, p.id, actor), actor, people: p.members },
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
