/** Each user's unread threads, which the channel's preferences hold. */
import { limits } from '@holdfast/api/contract/limits'
import { mentionsUser } from '@holdfast/api/contract/mentions'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { ChannelPreferences, UnreadThread } from '@holdfast/api/contract/preferences'
import type { Row } from '@holdfast/db'
import type { Applying } from '../applying.ts'
import type { Participant } from '../conversation.ts'
import type { ChannelRecord } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import { messageKey, seqOf } from '../keys.ts'
import { addingEdit, editKeySql } from '../mention-rows.ts'
import { readPreferences, writePreferences } from './preference-rows.ts'

/** Rows read to find a user's other unread replies. Beyond it, the thread stays unread. */
const unreadSpan = 1_000

type Reply = Row<'message', 'key' | 'data'>

export const dataOf = ({ data }: Pick<Reply, 'data'>): MessageData => JSON.parse(data ?? '{}')

export const hasExactThreads = ({ directory }: Applying): boolean => coreSupports(directory, 'exactThreads')

/** The IDs of the people whom a message mentions by name, through a group or as its addressee. */
export function mentionedBy(applying: Applying, { mentions = {} }: MessageData): string[] {
  const { people = [], groups = [], repliedTo } = mentions
  const sql = 'SELECT personId FROM group_member WHERE groupId = ?'
  const members = groups.flatMap((id) => applying.all<Row<'group_member', 'personId'>>(sql, id))
  return [...people, ...members.map(({ personId }) => personId), ...(repliedTo ? [repliedTo] : [])]
}

interface Mark {
  channelId: string
  root: number
  seq: number
  isMention: boolean
  /** The sequence of the edit that has added the mention. */
  edit?: number
}

export function markThreadUnread(
  applying: Applying,
  personId: string,
  { channelId, root, seq, isMention, edit }: Mark,
): void {
  const { unreadThreads = [], ...rest } = readPreferences<ChannelPreferences>(applying, personId, channelId)
  const known = unreadThreads.find((thread) => thread.root === root)
  const marked: UnreadThread = {
    ...(known ?? { root }),
    first: Math.min(known?.first ?? seq, seq),
    last: Math.max(known?.last ?? seq, seq),
    ...(isMention && { mention: seq }),
  }
  // An edit marks an earlier reply, and the replies after that one may have been read.
  if (edit !== undefined && hasExactThreads(applying)) marked.since = known?.since ?? known?.first ?? edit
  const threads = [...unreadThreads.filter((thread) => thread.root !== root), marked]
  const kept = threads.slice(-limits.unreadThreads)
  writePreferences(applying, personId, channelId, { ...rest, unreadThreads: kept })
}

/**
 * Takes a reply out of the unread threads of users whom it no longer addresses.
 * @param reply the row as it was before it was deleted, edited or moved to the channel
 * @param people default: all whom it addressed
 */
export function unmarkReply(
  applying: Applying,
  channel: ChannelRecord,
  reply: Reply,
  people?: string[],
): void {
  const data = dataOf(reply)
  if (data.thread === undefined) return
  const { root, participants = [] } = data.thread
  const seq = seqOf(reply.key)
  for (const id of new Set(people ?? [...participants, ...mentionedBy(applying, data)])) {
    const preferences = readPreferences<ChannelPreferences>(applying, id, channel.id)
    const known = preferences.unreadThreads?.find((thread) => thread.root === root)
    if (known === undefined || ![known.first, known.last, known.mention].includes(seq)) continue
    const { mention, ...span } = known
    const left = remaining(applying, channel, id, mention === seq ? span : known)
    writePreferences(applying, id, channel.id, withThread(preferences, known, left))
  }
}

/** Reads a thread up to its reply `seq`. Later replies have arrived since the user saw that one, and stay unread. */
export function withThreadReadUpTo(
  applying: Applying,
  { channel, person }: Participant,
  preferences: ChannelPreferences,
  seq: number,
): ChannelPreferences {
  if (seq === 0 || !preferences.unreadThreads || !hasExactThreads(applying)) return preferences
  const reply = applying.get<Reply>(
    'SELECT key, data FROM message WHERE key = ?',
    messageKey(channel.no, seq),
  )
  const root = reply && dataOf(reply).thread?.root
  const known = preferences.unreadThreads.find((thread) => thread.root === root)
  if (known === undefined || (known.since ?? known.first) > seq) return preferences
  return withThread(preferences, known, remaining(applying, channel, person.id, { ...known, since: seq + 1 }))
}

function withThread(
  { unreadThreads = [], ...rest }: ChannelPreferences,
  known: UnreadThread,
  replacement: UnreadThread | null,
): ChannelPreferences {
  const threads = unreadThreads.flatMap((thread) => (thread === known ? (replacement ?? []) : thread))
  return { ...rest, ...(threads.length > 0 && { unreadThreads: threads }) }
}

/** Narrows a thread to the replies that are still unread for the user; null: there are none. */
function remaining(
  applying: Applying,
  channel: ChannelRecord,
  personId: string,
  thread: UnreadThread,
): UnreadThread | null {
  const { root, since, mention } = thread
  if (thread.last - thread.first > unreadSpan) return thread
  const sql = `SELECT key, data FROM message
    WHERE key BETWEEN ? AND ? AND kind = 0 AND sender != ? AND json_extract(data, '$.thread.root') = ? ORDER BY key`
  const span = [thread.first, thread.last].map((seq) => messageKey(channel.no, seq))
  const { directory } = applying
  const user = { id: personId, groups: directory.groupIdsOf(personId) }
  const replies = applying.all<Reply>(sql, ...span, directory.people.get(personId)?.no ?? 0, root)
  const isExact = hasExactThreads(applying)
  const isUnread = (reply: Reply): boolean => {
    if (!isExact) return true
    const data = dataOf(reply)
    const isMention = mentionsUser({ from: '', kind: 'text', data }, user)
    if (seqOf(reply.key) >= (since ?? 0))
      return isMention || (data.thread?.participants.includes(personId) ?? false)
    const keyOfEdit = (id: string) => applying.get<Pick<Reply, 'key'>>(editKeySql, reply.key, id)?.key
    return (addingEdit(data, user, keyOfEdit) ?? 0) >= (since ?? 0)
  }
  const [first, last] = [replies.find(isUnread), replies.findLast(isUnread)].map(
    (row) => row && seqOf(row.key),
  )
  if (first === undefined || last === undefined) return null
  const isMentionLeft = mention !== undefined && (!isExact || mention >= first)
  return {
    root,
    first,
    last,
    ...(isMentionLeft && { mention }),
    ...(since !== undefined && since > first && { since }),
  }
}
