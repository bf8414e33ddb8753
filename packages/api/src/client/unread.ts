/**
 * Keeps a channel's unread count and mentions current. The node names the sequences behind both, so that a client follows reading,
 * edits, deletions and retention without a query, also while it is offline.
 */

import { clientLimits } from '../contract/client-limits.ts'
import type { ChannelState, Entry, MentionDetails, SequenceRange } from '../contract/frames.ts'
import { addsMention, type MentionedUser, mentionsUser } from '../contract/mentions.ts'
import { isUnreadInThread } from '../contract/preferences.ts'
import { isChange } from '../contract/protocol.ts'

type Position = Pick<ChannelState, 'read' | 'floor'>
type Mentioned = Pick<ChannelState, 'mentions' | 'mentionDetails'>
/** By the sequence of the message. */
export type MentionMap = Map<number, MentionDetails>

/** The last entry that needs no reading: read, or no longer there to be read. */
export const lastRead = ({ read, floor }: Position): number => Math.max(read, floor - 1)

/** Whether an entry is a message that the user has to read, in the channel or in a thread. */
export const isMessageOfOthers = (entry: Entry, me: string | undefined): boolean =>
  !isChange(entry.kind) && entry.from !== me && !entry.data?.imported

/** The sequences of the unread messages that mention the user. */
export function unreadMentions(channel: Position & Mentioned & Pick<ChannelState, 'preferences'>): number[] {
  const { mentions = [], mentionDetails, read, floor, preferences = {} } = channel
  return mentions.filter((seq) => {
    const { edit = seq, thread } = mentionDetails?.[seq] ?? {}
    return seq >= floor && (edit > read || isUnreadInThread({ root: thread, seq, edit }, preferences))
  })
}

/** The fields that an entry changes. Entries that the state already reflects may be applied again, in order. */
export function countsAfter(
  channel: ChannelState,
  entry: Entry,
  me: MentionedUser | null,
): Pick<ChannelState, 'head' | 'unread' | 'unreadRanges'> & Mentioned {
  const { kind, seq, target, data } = entry
  const isCounted = (message: Entry) =>
    isMessageOfOthers(message, me?.id) && !message.deleted && !data?.threadOnly
  let ranges = withSequence(rangesOf(channel), seq, isCounted(entry))
  // An edit that adds `@channel` or many names moves a thread-only reply into the channel.
  const addsNames = kind === 'edit' && Object.values(data?.mentions?.added ?? {}).includes(entry.id)
  if (target !== undefined && (kind === 'delete' || addsNames))
    ranges = withSequence(ranges, target, addsNames && isCounted({ ...entry, kind: 'text' }))
  return {
    head: Math.max(channel.head, seq),
    ...unreadFields(ranges, lastRead(channel)),
    ...mentionsAfter(channel, entry, me),
  }
}

/** Drops the counts up to `seq`, without moving the read receipt. Mentions in threads stay, because the receipt passes them unseen. */
export function withoutCountsUpTo(channel: ChannelState, seq: number): ChannelState {
  const mentions = [...mentionMapOf(channel)].filter(
    ([message, { edit = message, thread }]) => edit > seq || thread !== undefined,
  )
  return { ...channel, ...unreadFields(rangesOf(channel), seq), ...mentionFields(new Map(mentions)) }
}

/** Applies the user's own read receipt. */
export const afterReading = (channel: ChannelState, read: number): ChannelState =>
  read <= channel.read ? channel : withoutCountsUpTo({ ...channel, read }, read)

/** The node's state of a channel, plus what has arrived or been read since the node wrote it. */
export function mergeCounts(known: ChannelState, told: ChannelState): ChannelState {
  if (known.head <= told.head) return afterReading(told, known.read)
  const merged = {
    ...told,
    head: known.head,
    read: Math.max(known.read, told.read),
    unreadRanges: rangesOf(known),
    ...mentionFields(mentionMapOf(known)),
  }
  return withoutCountsUpTo(merged, lastRead(merged))
}

/** `unread` and `unreadRanges` for the part of `all` that follows the sequence `after`. */
export function unreadFields(
  all: readonly SequenceRange[],
  after: number,
): Required<Pick<ChannelState, 'unread' | 'unreadRanges'>> {
  const ranges = all.filter(([, to]) => to > after)
  // The oldest ranges are joined, so that the count may be too high, but hides nothing.
  const unreadRanges = ranges.slice(-clientLimits.unreadRanges)
  const [oldest, first] = [ranges[0], unreadRanges[0]]
  if (oldest && first) unreadRanges[0] = [Math.max(oldest[0], after + 1), first[1]]
  const count = unreadRanges.reduce((sum, [from, to]) => sum + to - from + 1, 0)
  return { unread: Math.min(count, clientLimits.unreadMessages), unreadRanges }
}

/** `mentions` and `mentionDetails` for the newest of these mentions. */
export function mentionFields(all: MentionMap): Required<Mentioned> {
  const newest = [...all].sort(([a], [b]) => a - b).slice(-clientLimits.unreadMessages)
  return {
    mentions: newest.map(([seq]) => seq),
    mentionDetails: Object.fromEntries(newest.filter(([, { edit, thread }]) => edit ?? thread)),
  }
}

/** The details of a mention in a message with this `data`. */
export const mentionDetailsOf = (data: Entry['data'], edit?: number): MentionDetails => ({
  ...(edit !== undefined && { edit }),
  ...(data?.thread && { thread: data.thread.root }),
})

const mentionMapOf = ({ mentions = [], mentionDetails }: Mentioned): MentionMap =>
  new Map(mentions.map((seq) => [seq, mentionDetails?.[seq] ?? {}]))

/** A node of release 0.5 names no ranges, so its count is taken to mean the newest entries. */
function rangesOf({ unreadRanges, unread, head, read }: ChannelState): SequenceRange[] {
  if (unreadRanges !== undefined) return unreadRanges
  return unread > 0 ? [[unread < clientLimits.unreadMessages ? head - unread + 1 : read + 1, head]] : []
}

function withSequence(ranges: SequenceRange[], seq: number, isIncluded: boolean): SequenceRange[] {
  const index = ranges.findLastIndex(([from]) => from <= seq)
  const [before, next] = [ranges[index], ranges[index + 1]]
  const contains = before !== undefined && seq <= before[1]
  if (contains === isIncluded) return ranges
  if (contains) {
    const parts: SequenceRange[] = [
      [before[0], seq - 1],
      [seq + 1, before[1]],
    ]
    return ranges.toSpliced(index, 1, ...parts.filter(([from, to]) => from <= to))
  }
  const from = before?.[1] === seq - 1 ? before[0] : seq
  const to = next?.[0] === seq + 1 ? next[1] : seq
  // The neighbours that it touches become part of it.
  return ranges.toSpliced(from < seq ? index : index + 1, Number(from < seq) + Number(to > seq), [from, to])
}

/** The change that an entry makes to the mentions; empty if there is none. */
function mentionsAfter(channel: Mentioned, entry: Entry, me: MentionedUser | null): Mentioned {
  const { kind, data } = entry
  const seq = kind === 'text' ? entry.seq : kind === 'edit' || kind === 'delete' ? entry.target : undefined
  if (seq === undefined || me === null) return {}
  const isAdded = kind === 'text' ? mentionsUser(entry, me) : addsMention(entry, me)
  if (!isAdded && !channel.mentions?.includes(seq)) return {}
  const mentions = mentionMapOf(channel)
  const edit = isAdded && kind === 'edit' ? entry.seq : mentions.get(seq)?.edit
  // The sender of an edit can be the user, as a manager who removes a file from the message.
  if (isAdded || (kind === 'edit' && mentionsUser({ from: '', kind: 'text', data }, me)))
    mentions.set(seq, mentionDetailsOf(data, edit))
  else mentions.delete(seq)
  return mentionFields(mentions)
}
