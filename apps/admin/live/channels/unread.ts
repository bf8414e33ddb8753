/** How entries, read receipts and the node's channel list change a channel's unread count and mentions. */
import { mentionsAfter, mergedMentions } from '@holdfast/api/client/unread-mentions'
import type { ChannelState, Entry, ServerFrame } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { isChange } from '@holdfast/api/contract/protocol'
import type { Conversation } from './conversation.ts'
import { mergeLast, withLast } from './last-message.ts'

type User = Extract<ServerFrame, { t: 'ready' }>['person']

interface Source {
  me: User | null
  conversations: ReadonlyMap<string, Conversation>
}

/** The node's word, except for what has come or been read here since. */
export function newest(known: ChannelState | undefined, told: ChannelState): ChannelState {
  if (known === undefined) return { ...told }
  const head = Math.max(known.head, told.head)
  const read = Math.max(known.read, told.read)
  const isAhead = known.head > told.head || (known.head === told.head && known.read > told.read)
  const left = head - Math.max(read, told.floor - 1)
  return {
    ...mergeLast(known, told),
    ...mergedMentions(known, told),
    head,
    read,
    unread: Math.max(0, Math.min(isAhead ? known.unread : told.unread, left)),
  }
}

/** The last entry that needs no reading: read, or no longer there to be read. */
export const lastRead = ({ read, floor }: ChannelState): number => Math.max(read, floor - 1)

/** Counts again after reading up to `read`: exactly where the entries are loaded, otherwise at most what is left. */
export function readUpTo(state: Source, channel: ChannelState, read: number): ChannelState {
  if (read <= channel.read) return channel
  const entries = state.conversations.get(channel.id)?.entries ?? []
  const isLoaded = (entries[0]?.seq ?? read + 2) <= read + 1 && (entries.at(-1)?.seq ?? 0) >= channel.head
  const unread = isLoaded
    ? entries.filter((entry) => entry.seq > read && countsAsUnread(entry, state.me?.id)).length
    : Math.min(channel.unread, Math.max(0, channel.head - read))
  return { ...channel, read, unread }
}

export function isMessageOfOthers(entry: Entry, me: string | undefined): boolean {
  return !isChange(entry.kind) && entry.from !== me && !entry.data?.imported
}

const countsAsUnread = (entry: Entry, me: string | undefined): boolean =>
  isMessageOfOthers(entry, me) && !entry.data?.threadOnly

/** What counts as read by itself: what I wrote, and changes to messages, when everything before was read. */
function readsItself(channel: ChannelState, entry: Entry, me: string | undefined): boolean {
  return channel.read >= entry.seq - 1 && !isMessageOfOthers(entry, me)
}

export function withEntry(channel: ChannelState, entry: Entry, user: User | null): ChannelState {
  const me = user?.id
  const head = Math.max(channel.head, entry.seq)
  const read = readsItself(channel, entry, me) ? Math.max(channel.read, entry.seq) : channel.read
  // What the node has named as its newest it has counted.
  const isUnread = entry.seq > Math.max(channel.head, read) && countsAsUnread(entry, me)
  return {
    ...withLast(channel, [entry]),
    ...mentionsAfter(channel, entry, user),
    head,
    read,
    unread: isUnread ? channel.unread + 1 : channel.unread,
  }
}

/** How many messages are unread, in words; null for none. */
export function unreadText(unread: number): string | null {
  if (unread <= 0) return null
  return unread < limits.unreadMessages ? String(unread) : `${limits.unreadMessages - 1}+`
}
