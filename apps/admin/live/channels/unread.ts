/** How entries, read receipts and the node's channel list change a channel. The counts follow `@holdfast/api/client/unread`. */
import { countsAfter, isMessageOfOthers, mergeCounts } from '@holdfast/api/client/unread'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { addsMention, type MentionedUser } from '@holdfast/api/contract/mentions'
import { mergeLast, withLast } from './last-message.ts'

/** The node's state of a channel, plus what has arrived or been read here since. */
export const newest = (known: ChannelState | undefined, told: ChannelState): ChannelState =>
  known === undefined ? { ...told } : mergeCounts(known, mergeLast(known, told))

/** The user's own messages, and changes that add no mention of the user, need no reading if everything before them was read. */
const readsItself = (channel: ChannelState, entry: Entry, me: MentionedUser | null): boolean =>
  channel.read === entry.seq - 1 && !isMessageOfOthers(entry, me?.id) && !(me && addsMention(entry, me))

export const withEntry = (channel: ChannelState, entry: Entry, me: MentionedUser | null): ChannelState => ({
  ...withLast(channel, [entry]),
  ...countsAfter(channel, entry, me),
  ...(readsItself(channel, entry, me) && { read: entry.seq }),
})

/** How many messages are unread, in words; null for none. */
export function unreadText(unread: number): string | null {
  if (unread <= 0) return null
  return unread < limits.unreadMessages ? String(unread) : `${limits.unreadMessages - 1}+`
}
