/**
 * Applies the rules of contract/permissions/ to the node's records. Services ask before they propose a command, whatever protocol it came by; the state
 * machine asks again when it applies the command, because the log may have changed the answer in between.
 */

import { msg } from '@holdfast/api/contract/node-text'
import type { UserChannel } from '@holdfast/api/contract/permissions/facts'
import {
  type ConversationAction,
  conversationRefusal,
  type MessageFacts,
  messageChangeRefusal,
  notMember,
  suspended,
} from '@holdfast/api/contract/permissions/messages'
import { demand, errorOf, forbidden } from '@holdfast/api/contract/permissions/refusal'
import { type ChannelRecord, type PersonRecord, readsNothing } from './directory.ts'
import { isUnfinishedImport } from './imports/imported.ts'

/** The channel as the permission rules see it. */
export function factsOf(channel: ChannelRecord, person: Pick<PersonRecord, 'no'>): UserChannel {
  const membership = channel.members.get(person.no)
  const facts: UserChannel = {
    kind: channel.kind,
    archived: channel.archivedAt !== null,
    myRole: membership?.role,
  }
  if (membership?.isSelfAppointed) facts.isSelfAppointed = true
  if (isUnfinishedImport(channel)) facts.isImporting = true
  return facts
}

/**
 * The one access check: the person is a member, is active, and has a role that may chat. Every path that delivers or returns
 * a channel's content asks it at that moment, together with `firstReadable`.
 */
export function mayRead(channel: ChannelRecord | undefined, personNo: number): boolean {
  const membership = channel?.members.get(personNo)
  return membership !== undefined && !membership.isBarred
}

/** Membership alone, which a suspension keeps. The state machine asks this, so that all versions apply a command alike. */
export const isMember = (channel: ChannelRecord | undefined, personNo: number): boolean =>
  channel?.members.has(personNo) === true

export const may = (action: ConversationAction, channel: ChannelRecord, person: PersonRecord): boolean =>
  conversationRefusal(action, person, factsOf(channel, person)) === null

export interface Participant {
  channel: ChannelRecord
  person: PersonRecord
}

/** @throws HoldfastError why the person may not; a channel that does not exist is one that they are not in */
export function admit(
  action: ConversationAction,
  channel: ChannelRecord | undefined,
  person: PersonRecord | undefined,
): Participant {
  if (channel === undefined || person === undefined) throw errorOf(notMember)
  demand(conversationRefusal(action, person, factsOf(channel, person)))
  return { channel, person }
}

/** `mayRead` for a request. @throws HoldfastError why the person may not */
export function admitReader(
  channel: ChannelRecord | undefined,
  person: PersonRecord | undefined,
): ChannelRecord {
  const by = admit('read', channel, person)
  if (!mayRead(channel, by.person.no))
    demand(by.person.status === 'active' ? forbidden(msg`Your role cannot read messages.`) : suspended)
  return by.channel
}

/** @throws HoldfastError unless the person may edit or delete the message */
export function admitChange(
  action: 'edit' | 'delete',
  { sender, ...facts }: { sender: number } & Omit<MessageFacts, 'isOwn'>,
  by: { channel: ChannelRecord | undefined; person: PersonRecord | undefined },
): void {
  const { channel, person } = by
  if (channel === undefined || person === undefined) throw errorOf(notMember)
  demand(
    messageChangeRefusal(action, person, factsOf(channel, person), { isOwn: sender === person.no, ...facts }),
  )
}

/** The first sequence that somebody reads who is in the channel: what retention has left, and what they were let see. */
export const firstReadable = ({ floor, members }: ChannelRecord, personNo: number): number =>
  Math.max(floor, members.get(personNo)?.from ?? 1)

/**
 * An edit is a new entry with the text and the files of its message, and would open what is closed to the person.
 * Deleting would destroy it.
 * A program that only posts gets no entry at all.
 * @throws HoldfastError `not-found`
 */
export function admitRewrite(seq: number, { channel, person }: Participant): void {
  if (seq < firstReadable(channel, person.no) && !readsNothing(person))
    demand({ code: 'not-found', text: msg`This message is older than the history that you may read.` })
}
