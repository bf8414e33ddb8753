import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { ChannelViews } from '../services/messaging/channels/channel-views.ts'
import type { Directory } from '../state/directory.ts'
import type { MovedReceipt } from '../state/effects.ts'
import { channelNoOf } from '../state/keys.ts'
import type { FanOut } from './fan-out.ts'
import type { Replies } from './replies.ts'

/** The means to find a channel's clients and send them frames. */
export interface Audience {
  directory: Directory
  channelViews: Pick<ChannelViews, 'one' | 'oneWithLast'>
  fanOut: FanOut
  replies: Replies
}

/**
 * Tells the clients of a changed channel, including those who joined or left.
 * @param members IDs of the only people whose membership has changed
 */
export function tellMembership(
  { directory, channelViews, fanOut }: Audience,
  channelId: string,
  members?: readonly string[],
): void {
  const channel = directory.channels.get(channelId)
  if (channel === undefined) return
  // The frame of a direct conversation names the other members.
  const people =
    channel.kind === 'direct' ? undefined : members?.flatMap((id) => directory.people.get(id)?.no ?? [])
  const { joined, left } = fanOut.membershipChanged(channel.no, people)
  const goneText = JSON.stringify({
    t: 'channel',
    change: 'removed',
    channel: { id: channelId },
  } satisfies ServerFrame)
  for (const connection of left) connection.sendText(goneText)
  const came = new Set(joined)
  const changed = people && new Set(people)
  for (const connection of fanOut.ofChannel(channel.no)) {
    // Programs may reload the members on this frame, although it has nothing new for them.
    if (changed && !connection.watchesMembers && !changed.has(connection.personNo)) continue
    const view = came.has(connection) && connection.hasPreviews ? 'oneWithLast' : 'one'
    const state = channelViews[view](channelId, connection.personNo)
    if (state)
      connection.send({ t: 'channel', change: came.has(connection) ? 'added' : 'updated', channel: state })
  }
}

/**
 * Tells a channel's clients its new `historyVersion`.
 * @param ranges the IDs of changes of the kind `messages`
 */
export function tellRewrites({ directory, channelViews, fanOut }: Audience, ranges: readonly string[]): void {
  for (const channelNo of new Set(ranges.map((range) => channelNoOf(Number.parseInt(range, 10))))) {
    const id = directory.channelsByNo.get(channelNo)?.id ?? ''
    // Entries with the previous content must arrive before the new version.
    fanOut.release(channelNo)
    fanOut.inOrder(channelNo, fanOut.ofChannel(channelNo), (connection) => {
      const channel = channelViews[connection.hasPreviews ? 'oneWithLast' : 'one'](id, connection.personNo)
      if (channel) connection.send({ t: 'channel', change: 'updated', channel })
    })
  }
}

/**
 * The person's own devices are told, and those who wrote what was received or read, who get all marks of a commit as one
 * message. Others ask when they want to know. The writes are deferred, because an all-staff message moves everybody's marks at once.
 */
export function tellReceipt(
  { directory, fanOut, replies }: Audience,
  { channelNo, personNo, delivered, read, authors }: MovedReceipt,
): void {
  const channel = directory.channelsByNo.get(channelNo)
  const person = directory.peopleByNo.get(personNo)
  if (!channel || !person) return
  const text = JSON.stringify({
    t: 'marks',
    channel: channel.id,
    person: person.id,
    delivered,
    read,
  } satisfies ServerFrame)
  for (const connection of fanOut.ofPeople(channelNo, new Set([personNo, ...authors])))
    if (connection.keepsUp()) replies.defer(connection, text)
}
