/**
 * Who is in a channel, and from where on they read it. Managers open a channel's past, as far as they see it themselves.
 * A role that manages every channel puts people in, too, but they read from then on, and the channel is told.
 */

import { memberChangeRefusal, notManager } from '@holdfast/api/contract/permissions/channels'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import type { Applying } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { factsOf, type Participant } from '../conversation.ts'
import type { ChannelRecord, Membership, PersonRecord } from '../directory.ts'
import { storeSetting } from '../store-setting.ts'
import { actsByRole, announceGroups, announceMembers } from './access-notices.ts'
import { closeCompleteAlarms } from './alarms.ts'
import { announceFormerMembers, escalationNoticePattern } from './escalation-notices.ts'
import { dropPreferences } from './preferences.ts'
import { assignChannel, listPresentChannels, unassignChannel } from './program-channels.ts'

/** Names of the channel's groups that contain the person. */
export const groupsBringing = (applying: Applying, channelId: string, personId: string): string[] =>
  applying
    .all<{ name: string }>(
      'SELECT g.name FROM channel_group c JOIN group_member m ON m.groupId = c.groupId JOIN "group" g ON g.id = c.groupId WHERE c.channelId = ? AND m.personId = ? ORDER BY 1',
      channelId,
      personId,
    )
    .map(({ name }) => name)

interface Change {
  actor: Actor
  /** IDs of all people whose membership can change. Without them, the whole channel is reloaded and compared. */
  people?: readonly string[] | undefined
  /** Ids of people who are added by name; those who are in already may see more of the past then. */
  named?: readonly string[]
  /** Ids of people who are added to a group by name. */
  grouped?: readonly string[]
  /** Names of the groups that are added to the channel. */
  newGroups?: readonly string[]
}

/** Changes who is in channels, and settles from where on those read who come. */
export function changeMembers(
  applying: Applying,
  { channels, ...rest }: Change & { channels: readonly string[] },
  change: () => void,
): void {
  listPresentChannels(applying)
  const before = channels
    .flatMap((id) => applying.directory.channels.get(id) ?? [])
    .map((channel) => ({ ...channel, members: affectedMembers(applying, channel.id, rest) }))
  change()
  for (const channel of before) applying.changed('channel', channel.id, rest.people)
  for (const channel of before) settle(applying, channel, rest)
}

/** The current memberships of the affected people and the actor. Applying the change leaves the result as it is. */
function affectedMembers(
  { directory }: Applying,
  channelId: string,
  { actor, people }: Change,
): Map<number, Membership> {
  const all = directory.channels.get(channelId)?.members ?? new Map<number, Membership>()
  if (people === undefined) return all
  const affected = new Map<number, Membership>()
  for (const id of [...people, actor.id]) {
    const no = directory.people.get(id)?.no ?? 0
    const membership = all.get(no)
    if (membership) affected.set(no, membership)
  }
  return affected
}

/** @param before has only the affected members */
function settle(applying: Applying, before: ChannelRecord, change: Change): void {
  const { actor, people, named = [], grouped = [], newGroups = [] } = change
  const { directory } = applying
  const by = directory.people.get(actor.id)
  const from = opened(before, by)
  const came: PersonRecord[] = []
  for (const no of affectedMembers(applying, before.id, change).keys()) {
    const person = directory.peopleByNo.get(no)
    const was = before.members.get(no)
    if (person === undefined || (was !== undefined && !named.includes(person.id))) continue
    const isNamed = person.can !== null && [...named, ...grouped].includes(person.id)
    assignChannel(applying, before, person, { actor, isNamed, wasMember: was !== undefined })
    if (was !== undefined && from >= was.from) continue
    if (was === undefined) came.push(person)
    readFrom(applying, { channelId: before.id, personId: person.id, seq: from })
  }
  const left: string[] = []
  for (const no of before.members.keys()) {
    const person = directory.peopleByNo.get(no)
    if (person === undefined || directory.channels.get(before.id)?.members.has(no)) continue
    readFrom(applying, { channelId: before.id, personId: person.id, seq: 1 })
    dropPreferences(applying, person.id, before.id)
    unassignChannel(applying, before, person)
    setSelfAppointed(applying, { channel: before, person }, false)
    // The role of a group's member must not return with the group.
    applying.run('DELETE FROM channel_member WHERE channelId = ? AND personId = ?', before.id, person.id)
    left.push(person.id)
  }
  if (left.length > 0) closeCompleteAlarms(applying, actor)
  // The change has been told; what was settled since is read again.
  applying.storeHeads()
  directory.refresh('channel', before.id, people)
  announceFormerMembers(applying, before.id, left)
  const channel = directory.channels.get(before.id)
  if (channel === undefined || by === undefined || !actsByRole({ channel: before, person: by })) return
  if (came.length === 0) {
    if (newGroups.length > 0) announceGroups(applying, { channel, person: by }, newGroups)
    return
  }
  if (people !== undefined && came.length > 1) {
    // Every node must store the same text.
    const ranks = new Map(directory.orderedMembers(channel).map((no, rank) => [no, rank]))
    came.sort((a, b) => (ranks.get(a.no) ?? 0) - (ranks.get(b.no) ?? 0))
  }
  announceMembers(applying, { channel, person: by }, came)
}

/** The first entry that somebody sees whom `by` puts into the channel. */
function opened(channel: ChannelRecord, by: PersonRecord | undefined): number {
  if (channel.kind === 'open') return 1
  const own = by && channel.members.get(by.no)
  return own?.role === 'manager' && !own.isSelfAppointed ? own.from : channel.head + 1
}

export function readFrom(applying: Applying, at: { channelId: string; personId: string; seq: number }): void {
  if (at.seq > 1)
    applying.run(
      'INSERT INTO reads_from (channelId, personId, seq) VALUES (?, ?, ?) ON CONFLICT (channelId, personId) DO UPDATE SET seq = excluded.seq',
      at.channelId,
      at.personId,
      at.seq,
    )
  else applying.run('DELETE FROM reads_from WHERE channelId = ? AND personId = ?', at.channelId, at.personId)
}

export function setSelfAppointed(
  applying: Applying,
  { channel, person }: Participant,
  isSelfAppointed: boolean,
): void {
  const key = `channel.selfAppointed.${channel.id}` as const
  const listed = applying.directory.settings.get(key)
  if (listed.includes(person.no) === isSelfAppointed) return
  storeSetting(
    applying,
    key,
    isSelfAppointed ? [...listed, person.no] : listed.filter((no) => no !== person.no),
  )
}

/** Splits a stored notice around its list of names; null: it is another message. `personNos` is empty if its client ID lists none. */
export function parseAddedNotice({ clientId, body }: { clientId: string; body: string }): {
  auditSeq: number
  personNos: number[]
  before: string
  names: string
  after: string
} | null {
  const [, before, names = '', after = ''] =
    /^(By the role [^:]+: (?:joined, and )?added )(.+?)((?: and \d+ more)?\. Who is new reads from here on\..*)$/s.exec(
      body,
    ) ??
    escalationNoticePattern.exec(body) ??
    []
  if (before === undefined || !/^added(-\d+){2,}$/.test(clientId)) return null
  const [auditSeq = 0, , ...personNos] = clientId.split('-').slice(1).map(Number)
  return { auditSeq, personNos, before, names, after }
}

/** @throws HoldfastError `forbidden` */
export function demandManager(applying: Applying, channel: ChannelRecord, actor: Actor): void {
  const person = applying.directory.people.get(actor.id)
  demand(person ? memberChangeRefusal(person, factsOf(channel, person)) : notManager)
}
