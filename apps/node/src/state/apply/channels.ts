/** Channels and their membership as the state machine changes them. */

import { limits } from '@holdfast/api/contract/limits'
import type { ChannelKind, MemberRole } from '@holdfast/api/contract/names'
import { msg } from '@holdfast/api/contract/node-text'
import {
  directRefusal,
  importRefusal,
  joinRefusal,
  leaveRefusal,
} from '@holdfast/api/contract/permissions/channels'
import { isAppointedManager, isManager } from '@holdfast/api/contract/permissions/facts'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { stopsPosting } from '@holdfast/api/contract/permissions/sources'
import { allowed } from '@holdfast/api/contract/policy'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { keepAlertSender } from '../built-in-programs.ts'
import type { Actor } from '../commands.ts'
import { factsOf, type Participant } from '../conversation.ts'
import { directKeyOf, groupKeyOf } from '../direct-pairs.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import { isUnfinishedImport } from '../imports/imported.ts'
import { maxChannelNo } from '../keys.ts'
import { actsByRole, announceManager } from './access-notices.ts'
import { cancelAlarmsIn } from './alarms.ts'
import { demandRetentionScope } from './grant-scope.ts'
import { changeMembers, demandManager, groupsBringing, setSelfAppointed } from './members.ts'
import { personOf } from './people.ts'
import { assignChannel, listPresentChannels } from './program-channels.ts'

const channelOf = (applying: Applying, id: string): ChannelRecord =>
  applying.directory.channels.get(id) ?? refuse('not-found', msg`There is no such channel.`)

/** Membership of a direct channel never changes. */
export function groupLike(applying: Applying, id: string): ChannelRecord {
  const channel = channelOf(applying, id)
  demand(directRefusal(channel))
  return channel
}

function nextNo(applying: Applying): number {
  const no = applying.get<{ no: number }>('SELECT coalesce(max(no), 0) + 1 AS no FROM channel')?.no ?? 1
  if (no > maxChannelNo)
    refuse('too-many', msg`The facility has reached the limit of ${maxChannelNo} channels.`)
  return no
}

interface ChannelPayload {
  id: string
  kind: ChannelKind
  name: string | null
  topic: string
  directKey: string | null
  retentionDays: number | null
  fileRetentionDays?: number | null | undefined
}

const changeable = ['name', 'topic', 'retentionDays', 'fileRetentionDays'] as const

export function insertChannel(applying: Applying, c: ChannelPayload, createdBy: string): void {
  applying.run(
    'INSERT INTO channel (id, no, kind, name, topic, directKey, retentionDays, fileRetentionDays, createdBy, createdAt) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)',
    c.id,
    nextNo(applying),
    c.kind,
    c.name,
    c.topic,
    c.directKey,
    c.retentionDays,
    c.fileRetentionDays ?? null,
    createdBy,
    applying.at,
  )
}

export function insertMember(
  applying: Applying,
  channelId: string,
  personId: string,
  role: MemberRole,
): void {
  personOf(applying, personId)
  applying.run(
    'INSERT INTO channel_member (channelId, personId, role, addedAt) VALUES (?, ?, ?, ?) ON CONFLICT (channelId, personId) DO UPDATE SET origin = NULL',
    channelId,
    personId,
    role,
    applying.at,
  )
}

function insertGroup(applying: Applying, channelId: string, groupId: string): void {
  if (!applying.directory.groups.has(groupId)) refuse('not-found', msg`There is no such group.`)
  applying.run(
    'INSERT INTO channel_group (channelId, groupId, addedAt) VALUES (?, ?, ?) ON CONFLICT DO NOTHING',
    channelId,
    groupId,
    applying.at,
  )
}

export function nameFree(applying: Applying, name: string, exceptId?: string): void {
  const row = applying.get<{ id: string }>('SELECT id FROM channel WHERE name = ?', name)
  if (row !== undefined && row.id !== exceptId)
    refuse('name-taken', msg`A channel named ${name} already exists.`)
}

const create: Handler<ChannelPayload & { members: string[]; groups: string[] }> = (applying, p, actor) => {
  nameFree(applying, p.name ?? '')
  listPresentChannels(applying)
  insertChannel(applying, p, actor.id)
  if (actor.id !== 'system') insertMember(applying, p.id, actor.id, 'manager')
  for (const member of p.members) insertMember(applying, p.id, member, 'member')
  for (const group of p.groups) insertGroup(applying, p.id, group)
  applying.changed('channel', p.id)
  const channel = channelOf(applying, p.id)
  for (const no of channel.members.keys()) {
    const member = applying.directory.peopleByNo.get(no)
    if (member)
      assignChannel(applying, channel, member, {
        actor,
        isNamed: member.can !== null && p.members.includes(member.id),
        wasMember: false,
      })
  }
  applying.audit(actor, {
    action: 'channel.created',
    target: p.id,
    detail: {
      name: p.name,
      kind: p.kind,
      members: p.members,
      groups: p.groups,
      retentionDays: p.retentionDays,
      fileRetentionDays: p.fileRetentionDays,
    },
  })
}

export interface DirectPayload {
  id: string
  people: [string, string]
  retentionDays: number | null
}

export function demandDirectMember({ name, role }: Pick<PersonRecord, 'name' | 'role'>): void {
  if (!allowed('frame.sync', role))
    refuse('conflict', msg`${name} cannot read messages (role ${role}), so cannot be a member.`)
}

/** Returns the id of the one direct channel between two people. */
export const openPair: Handler<DirectPayload> = (applying, p, actor) => {
  const [a, b] = [...p.people].sort() as [string, string]
  return findOrCreateDirect(applying, { ...p, people: [a, b], directKey: directKeyOf(a, b) }, actor)
}

type GroupPayload = Omit<DirectPayload, 'people'> & { people: string[] }

export function demandDirectSize(people: number): void {
  if (people > limits.directPeople)
    refuse(
      'too-many',
      msg`A direct conversation can have at most ${limits.directPeople} people, including you. Use a private channel for more.`,
    )
}

/** Returns the id of the one direct channel of the actor and 2 or more other people. */
const directGroup: Handler<GroupPayload> = (applying, p, actor) => {
  const people = [...new Set([actor.id, ...p.people])].sort()
  if (people.length < 3) refuse('bad-request', msg`A group conversation needs at least 3 people.`)
  demandDirectSize(people.length)
  return findOrCreateDirect(applying, { ...p, people, directKey: groupKeyOf(people) }, actor)
}

export function findOrCreateDirect(
  applying: Applying,
  p: GroupPayload & { directKey: string },
  actor: Actor,
): string {
  const { directKey, people } = p
  const existing = applying.get<{ id: string }>('SELECT id FROM channel WHERE directKey = ?', directKey)
  if (existing !== undefined) return existing.id
  for (const id of people) demandDirectMember(personOf(applying, id))
  insertChannel(
    applying,
    { id: p.id, kind: 'direct', name: null, topic: '', directKey, retentionDays: p.retentionDays },
    actor.id,
  )
  for (const person of new Set(people)) insertMember(applying, p.id, person, 'member')
  applying.changed('channel', p.id)
  applying.audit(actor, {
    action: 'channel.created',
    target: p.id,
    detail: { kind: 'direct', members: people },
  })
  return p.id
}

interface ChannelChange {
  id: string
  name?: string | undefined
  topic?: string | undefined
  retentionDays?: number | null | undefined
  fileRetentionDays?: number | null | undefined
}

const update: Handler<ChannelChange> = (applying, p, actor) => {
  demandRetentionScope(applying, actor, p)
  const channel = groupLike(applying, p.id)
  if (p.name !== undefined) nameFree(applying, p.name, p.id)
  const before = Object.fromEntries(changeable.map((field) => [field, channel[field]]))
  const after = Object.fromEntries(
    changeable.map((field) => [field, p[field] === undefined ? channel[field] : p[field]]),
  )
  applying.run(
    `UPDATE channel SET ${changeable.map((field) => `${field} = ?`).join(', ')} WHERE id = ?`,
    ...Object.values(after),
    p.id,
  )
  applying.changed('channel', p.id)
  applying.audit(actor, { action: 'channel.updated', target: p.id, detail: { before, after } })
}

const archive: Handler<{ id: string; archived: boolean }> = (applying, p, actor) => {
  const channel = groupLike(applying, p.id)
  demand(importRefusal({ isImporting: isUnfinishedImport(channel) }))
  if ((channel.archivedAt !== null) === p.archived)
    refuse('conflict', p.archived ? msg`The channel is already archived.` : msg`The channel is not archived.`)
  applying.run('UPDATE channel SET archivedAt = ? WHERE id = ?', p.archived ? applying.at : null, p.id)
  applying.changed('channel', p.id)
  applying.audit(actor, {
    action: p.archived ? 'channel.archived' : 'channel.unarchived',
    target: p.id,
    detail: { name: channel.name },
  })
  if (p.archived) cancelAlarmsIn(applying, channel, actor)
}

interface MembersPayload {
  id: string
  members: string[]
  groups: string[]
}

const affectedBy = ({ members, groups }: MembersPayload) => (groups.length === 0 ? members : undefined)

export const addMembers: Handler<MembersPayload> = (applying, p, actor) => {
  const channel = groupLike(applying, p.id)
  demandManager(applying, channel, actor)
  demand(importRefusal({ isImporting: isUnfinishedImport(channel) }))
  const { directory } = applying
  const newGroups = [...new Set(p.groups)]
    .filter((id) => !directory.channelsWithGroup(id).includes(channel))
    .flatMap((id) => directory.groups.get(id)?.name ?? [])
  changeMembers(
    applying,
    { channels: [p.id], actor, named: p.members, newGroups, people: affectedBy(p) },
    () => {
      for (const member of p.members) insertMember(applying, p.id, member, 'member')
      for (const group of p.groups) insertGroup(applying, p.id, group)
    },
  )
  applying.audit(actor, {
    action: 'channel.members-added',
    target: p.id,
    detail: { name: channel.name, members: p.members, groups: p.groups },
  })
}

/** Somebody who is a member only through a group would stay one, although the command had succeeded. */
function refuseGroupMember(
  applying: Applying,
  channel: ChannelRecord,
  personId: string,
  leaving: string[],
): void {
  const { directory } = applying
  const person = directory.people.get(personId)
  if (!person || !channel.members.get(person.no)?.via) return
  const staying = groupsBringing(applying, channel.id, personId).filter(
    (name) => !leaving.some((id) => directory.groups.get(id)?.name === name),
  )
  if (staying.length > 0)
    refuse(
      'conflict',
      msg`${person.name} is in ${channel.name ?? ''} through the group ${staying.join(' and ')}. Remove ${person.name} from the group, or the group from the channel.`,
    )
}

const removeMembers: Handler<MembersPayload> = (applying, p, actor) => {
  const channel = groupLike(applying, p.id)
  demandManager(applying, channel, actor)
  for (const member of p.members) {
    keepAlertSender(applying.directory, p.id, member)
    refuseGroupMember(applying, channel, member, p.groups)
  }
  changeMembers(applying, { channels: [p.id], actor, people: affectedBy(p) }, () => {
    for (const member of p.members)
      applying.run('DELETE FROM channel_member WHERE channelId = ? AND personId = ?', p.id, member)
    for (const group of p.groups)
      applying.run('DELETE FROM channel_group WHERE channelId = ? AND groupId = ?', p.id, group)
  })
  applying.audit(actor, {
    action: 'channel.members-removed',
    target: p.id,
    detail: { name: channel.name, members: p.members, groups: p.groups },
  })
}

/** Announces a manager whom staff appoint by role, and records whether the manager is self-appointed. */
function recordAppointment(applying: Applying, member: Participant, role: MemberRole, actor: Actor): void {
  const { channel, person } = member
  const by = applying.directory.people.get(actor.id)
  if (by === undefined) return
  const isByRole = role === 'manager' && actsByRole({ channel, person: by })
  const isSelf = by.no === person.no
  const before = factsOf(channel, person)
  const isNew = isSelf ? !isManager(before) : !isAppointedManager(before)
  if (isByRole && isNew) announceManager(applying, { channel, person: by }, person)
  setSelfAppointed(applying, member, isByRole && isSelf)
}

export const setMemberRole: Handler<{ id: string; person: string; role: MemberRole }> = (
  applying,
  p,
  actor,
) => {
  const channel = groupLike(applying, p.id)
  demandManager(applying, channel, actor)
  const person = personOf(applying, p.person)
  if (!channel.members.has(person.no))
    refuse('not-found', msg`${person.name} is not a member of this channel.`)
  if (stopsPosting(channel, p.role)) keepAlertSender(applying.directory, p.id, p.person)
  recordAppointment(applying, { channel, person }, p.role, actor)
  // Only a member through a group has no row yet.
  applying.run(
    "INSERT INTO channel_member (channelId, personId, role, addedAt, origin) VALUES (?, ?, ?, ?, 'group') ON CONFLICT (channelId, personId) DO UPDATE SET role = excluded.role",
    p.id,
    p.person,
    p.role,
    applying.at,
  )
  applying.changed('channel', p.id, [p.person])
  applying.audit(actor, {
    action: 'channel.member-role',
    target: p.id,
    detail: { name: channel.name, person: p.person, role: p.role },
  })
}

const join: Handler<{ id: string }> = (applying, p, actor) => {
  const channel = channelOf(applying, p.id)
  demand(joinRefusal({ kind: channel.kind, archived: channel.archivedAt !== null }))
  changeMembers(applying, { channels: [p.id], actor, people: [actor.id] }, () =>
    insertMember(applying, p.id, actor.id, 'member'),
  )
  applying.audit(actor, { action: 'channel.joined', target: p.id, detail: { name: channel.name } })
}

const leave: Handler<{ id: string }> = (applying, p, actor) => {
  const channel = groupLike(applying, p.id)
  const person = personOf(applying, actor.id)
  demand(leaveRefusal(channel, channel.members.get(person.no)))
  changeMembers(applying, { channels: [p.id], actor, people: [actor.id] }, () => {
    applying.run('DELETE FROM channel_member WHERE channelId = ? AND personId = ?', p.id, actor.id)
  })
  applying.audit(actor, { action: 'channel.left', target: p.id, detail: { name: channel.name } })
}

export const channelHandlers = {
  'channel.create': { apply: create, by: 'person' },
  'channel.direct': { apply: openPair, by: 'person' },
  'channel.directGroup': { apply: directGroup, by: 'person' },
  'channel.update': { apply: update, by: 'person' },
  'channel.archive': { apply: archive, by: 'person' },
  'channel.addMembers': { apply: addMembers, by: 'person' },
  'channel.removeMembers': { apply: removeMembers, by: 'person' },
  'channel.setMemberRole': { apply: setMemberRole, by: 'person' },
  'channel.join': { apply: join, by: 'person' },
  'channel.leave': { apply: leave, by: 'person' },
} satisfies Handlers
