/** Who may see, join, leave and change a channel, and the groups in it. */
import { msg } from '../node-text.ts'
import { allowed } from '../policy.ts'
import { managesAllChannels, managesChannel, type User, type UserChannel } from './facts.ts'
import { notMember } from './messages.ts'
import { conflict, forbidden, type Refusal } from './refusal.ts'

export const unknownChannel: Refusal = {
  code: 'not-found',
  text: msg`There is no such channel, or you are not in it.`,
}
const archived: Refusal = { code: 'channel-archived', text: msg`This channel is archived.` }

/** Whether the user sees the channel's details and members. */
export const seesChannel = (user: User, { kind, myRole }: UserChannel): boolean =>
  myRole !== undefined || kind === 'open' || (kind !== 'direct' && managesAllChannels(user))

/** A direct conversation has fixed members and no settings. */
export const directRefusal = ({ kind }: Pick<UserChannel, 'kind'>): Refusal | null =>
  kind === 'direct' ? conflict(msg`A direct conversation cannot be changed.`) : null

export const importRefusal = ({ isImporting }: Pick<UserChannel, 'isImporting'>): Refusal | null =>
  isImporting
    ? conflict(msg`The import of this channel is not finished. If it was stopped, import the file again.`)
    : null

export const notManager = forbidden(msg`Only a manager of the channel may change its members.`)

/** Removing a member or a group, and changing a channel role. The members of an archived channel still read it, so they can be changed. */
export const memberChangeRefusal = (user: User, channel: UserChannel): Refusal | null =>
  directRefusal(channel) ?? (managesChannel(user, channel) ? null : notManager)

/** A member who was added during an import would read the history that is still to come. */
export const addMembersRefusal = (user: User, channel: UserChannel): Refusal | null =>
  memberChangeRefusal(user, channel) ?? importRefusal(channel)

export function topicRefusal(user: User, channel: UserChannel): Refusal | null {
  if (!managesChannel(user, channel))
    return forbidden(msg`Only a manager of the channel can change its topic.`)
  return channel.archived ? archived : null
}

export function joinRefusal(channel: UserChannel): Refusal | null {
  if (channel.kind !== 'open')
    return forbidden(msg`Only open channels can be joined; ask a manager of the channel.`)
  return channel.archived ? archived : null
}

/** @param membership the user's own; `via` names the group that it comes from */
export function leaveRefusal(
  channel: Pick<UserChannel, 'kind'>,
  membership: { via: string | null } | undefined,
): Refusal | null {
  const refusal = directRefusal(channel) ?? (membership === undefined ? notMember : null)
  if (refusal !== null || !membership?.via) return refusal
  return conflict(msg`You are in this channel through a group; ask to be removed from the group.`)
}

/** Making a channel a default channel. The reverse is always possible. */
export function makeDefaultRefusal(channel: UserChannel): Refusal | null {
  if (channel.kind === 'group')
    return conflict(msg`A private channel cannot be a default channel. Use an open or announcement channel.`)
  return directRefusal(channel) ?? (channel.archived ? archived : null)
}

export interface GroupFacts {
  /** The channels that contain the group. */
  channels: readonly UserChannel[]
  /** The facility requires a second factor of the group's members. */
  hasFactorRule: boolean
}

/** A change of a group's members changes those of its channels. Deleting the group counts as `remove`. */
export function groupChangeRefusal(change: 'add' | 'remove', user: User, group: GroupFacts): Refusal | null {
  // A former member needs no second factor, which amounts to a change of the facility's policy.
  if (change === 'remove' && group.hasFactorRule && !allowed('settings.update', user.role))
    return forbidden(
      msg`Facility policy requires a second factor for this group; only someone who may change the policy can remove its members.`,
    )
  return group.channels.every((channel) => managesChannel(user, channel))
    ? null
    : forbidden(
        msg`This group is in a channel whose members you may not change; ask an operator, or a manager of its channels.`,
      )
}
