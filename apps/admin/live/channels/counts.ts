/** The counts that the page shows: the node's, plus the messages that are queued at this site, minus what the user has seen in this browser. */
import { queuedRevision } from '@holdfast/api/client/queued'
import { afterReading, unreadMentions } from '@holdfast/api/client/unread'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { mentionsUser } from '@holdfast/api/contract/mentions'
import type { QueuedTarget } from '@holdfast/api/contract/operations'
import type { LiveState } from '../live-state.ts'
import { effectsIn } from '../outbox/waiting.ts'
import { flagsOf, preferencesOf } from './preferences.ts'

export type CountSource = Pick<LiveState, 'channels' | 'waiting' | 'me' | 'seen' | 'pendingReceipts'>

/** A mention's key in `seen`. An edit that adds it again makes it a new one. */
export const mentionKey = ({ me }: CountSource, { id, mentionDetails }: ChannelState, seq: number): string =>
  `${me?.id} ${id} ${mentionDetails?.[seq]?.edit ?? seq}`

/** A queued message's key in `seen`. */
export const queuedKey = ({ me }: CountSource, { from, id }: QueuedTarget): string =>
  `${me?.id} ${from} ${id}`

/** The queued messages of others that the user has not seen. A queued reply in a thread counts once the core has stored it. */
export function unseenQueued(state: CountSource, channel: string) {
  const queue = state.waiting.get(channel) ?? []
  return queue.filter(
    (each) =>
      each.kind === 'text' &&
      each.from !== state.me?.id &&
      !each.data?.threadOnly &&
      !state.seen.has(queuedKey(state, each)) &&
      queuedRevision(effectsIn(queue), each)?.kind !== 'delete',
  )
}

const queuedDeletions = ({ waiting }: CountSource, channel: string): Set<number> =>
  new Set(waiting.get(channel)?.flatMap(({ kind, target }) => (kind === 'delete' && target) || []))

const withPendingReceipt = (state: CountSource, channel: ChannelState): ChannelState =>
  afterReading(channel, state.pendingReceipts.get(channel.id) ?? 0)

export function unreadOf(state: CountSource, channel: ChannelState): number {
  const { unread, unreadRanges = [] } = withPendingReceipt(state, channel)
  if (!state.waiting.has(channel.id)) return unread
  const deleted = [...queuedDeletions(state, channel.id)].filter((seq) =>
    unreadRanges.some(([from, to]) => from <= seq && seq <= to),
  )
  return Math.max(0, unread - deleted.length) + unseenQueued(state, channel.id).length
}

/** The sequences of the stored messages whose mention the user has not seen. */
export function unseenMentions(state: CountSource, channel: ChannelState): number[] {
  if (!channel.mentions?.length) return []
  const deleted = queuedDeletions(state, channel.id)
  const preferences = preferencesOf(state, channel.id)
  return unreadMentions({ ...withPendingReceipt(state, channel), preferences }).filter(
    (seq) => !deleted.has(seq) && !state.seen.has(mentionKey(state, channel, seq)),
  )
}

export const mentionCountOf = (state: CountSource, channel: ChannelState): number =>
  unseenMentions(state, channel).length +
  unseenQueued(state, channel.id).filter((each) => mentionsUser(each, state.me)).length

/** A channel's part of the count in the title and the app badge: 0 if it is muted, at least 1 if it is marked as unread. */
function countedUnread(state: CountSource, channel: ChannelState): number {
  const { isMuted, isMarkedUnread, unreadThreads } = flagsOf(state, channel.id)
  if (channel.archived || isMuted) return 0
  return Math.max(unreadOf(state, channel) + unreadThreads, isMarkedUnread ? 1 : 0)
}

/** The unread count for the title and the app badge, without the channel `except`. */
export function allUnread(state: CountSource, except?: string): number {
  let sum = 0
  for (const channel of state.channels.values())
    if (channel.id !== except) sum += countedUnread(state, channel)
  return sum
}
