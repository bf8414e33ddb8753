/** Keeps `ChannelState.mentions` current. It lists sequences instead of a count, so that reading, edits and deletions need no query. */

import { clientLimits } from '../contract/client-limits.ts'
import type { ChannelState, Entry } from '../contract/frames.ts'
import { type MentionedUser, mentionsUser } from '../contract/mentions.ts'

type Mentioned = Pick<ChannelState, 'mentions'>

/** The sequences of unread messages that mention the user; at most `clientLimits.unreadMessages`. */
export const unreadMentions = ({ mentions = [], read, floor }: ChannelState): number[] =>
  mentions.filter((seq) => seq > read && seq >= floor)

const listOf = (seqs: readonly number[]): Mentioned => ({
  mentions: [...new Set(seqs)].sort((a, b) => a - b).slice(-clientLimits.unreadMessages),
})

/** The change that an entry makes to a channel's state; empty if there is none. */
export function mentionsAfter(
  { mentions = [] }: Mentioned,
  entry: Entry,
  me: MentionedUser | null,
): Mentioned {
  const { kind, target } = entry
  const seq = kind === 'text' ? entry.seq : kind === 'edit' || kind === 'delete' ? target : undefined
  if (seq === undefined) return {}
  const isMention = mentionsUser(kind === 'edit' ? { ...entry, kind: 'text' } : entry, me)
  if (isMention === mentions.includes(seq)) return {}
  return listOf(isMention ? [...mentions, seq] : mentions.filter((each) => each !== seq))
}

/** The node's list, plus the mentions that arrived after the node made it. */
export function mergedMentions(known: Mentioned, told: Pick<ChannelState, 'mentions' | 'head'>): Mentioned {
  const later = known.mentions?.filter((seq) => seq > told.head) ?? []
  return later.length === 0 ? {} : listOf([...(told.mentions ?? []), ...later])
}
