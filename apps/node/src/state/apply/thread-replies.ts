/**
 * Replies that appear only in their thread. The channel's read receipt passes them unseen, so participants and mentioned users
 * get an unread mark on the thread. A reply that nobody could find that way appears in the channel instead.
 */
import { addsMention } from '@holdfast/api/contract/mentions'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { Row } from '@holdfast/db'
import type { Applying } from '../applying.ts'
import { firstReadable, mayRead, type Participant } from '../conversation.ts'
import { messageKey, seqOf } from '../keys.ts'
import type { Operation } from '../operations/codec.ts'
import type { Stored } from './entries.ts'
import { applyDelete, applyEdit, type OnMessage } from './messages.ts'
import { dataOf, hasExactThreads, markThreadUnread, mentionedBy, unmarkReply } from './unread-threads.ts'

const threadLimits = {
  /** Rows read to find the root, and again to find the participants. */
  scannedMessages: 200,
  /** Each recipient costs 1 replicated row per reply. */
  recipients: 100,
} as const

type ThreadRow = Row<'message', 'key' | 'sender' | 'target' | 'data'>

/** Stores a message through `append`; a thread-only reply gets `data.thread`. */
export function withThread(
  applying: Applying,
  operation: Operation,
  by: Participant,
  append: (operation: Operation) => Stored,
): Stored {
  if (!operation.data?.threadOnly) return append(operation)
  const { threadOnly, ...data }: MessageData = operation.data
  const inChannel = () => append({ ...operation, data: Object.keys(data).length === 0 ? undefined : data })
  const rootRow = findRoot(applying, operation.target, by)
  if (rootRow === undefined) return inChannel()
  const participants = otherReaders(applying, by, participantsOf(applying, rootRow, by))
  const mentioned = mentionedBy(applying, data)
  const recipients = otherReaders(applying, by, [...participants, ...mentioned])
  if (recipients.length > threadLimits.recipients) return inChannel()
  const root = seqOf(rootRow.key)
  const stored = append({ ...operation, data: { ...data, threadOnly, thread: { root, participants } } })
  if (!stored.duplicate)
    for (const id of recipients)
      markThreadUnread(applying, id, {
        channelId: by.channel.id,
        root,
        seq: stored.seq,
        isMention: mentioned.includes(id),
      })
  return stored
}

/** Applies an edit. Mentions that it adds to a thread-only reply act like those of a new reply. */
export const editWithThread: OnMessage = (applying, operation, on) => {
  const { threadOnly: _, thread, ...before } = dataOf(on.row)
  if (thread === undefined) return applyEdit(applying, operation, on)
  const after: MessageData = operation.data ?? {}
  const known = new Set(mentionedBy(applying, before))
  const mentioned = mentionedBy(applying, after)
  const edit = { id: operation.clientId, from: on.person.id, kind: 'edit', data: after }
  // An edit that addresses a user in another way, such as through a group, notifies them again.
  const isRenewed = (id: string) =>
    hasExactThreads(applying) && addsMention(edit, { id, groups: applying.directory.groupIdsOf(id) })
  const added = otherReaders(applying, on, mentioned).filter((id) => !known.has(id) || isRenewed(id))
  if (after.mentions?.channel || added.length > threadLimits.recipients) {
    const moved = applyEdit(applying, operation, { ...on, row: { ...on.row, data: JSON.stringify(before) } })
    unmarkReply(applying, on.channel, on.row)
    return moved
  }
  const stored = applyEdit(applying, operation, on)
  const mark = {
    channelId: on.channel.id,
    root: thread.root,
    seq: seqOf(on.row.key),
    isMention: true,
    edit: stored.seq,
  }
  for (const id of added) markThreadUnread(applying, id, mark)
  const removed = [...known.difference(new Set(mentioned))]
  if (hasExactThreads(applying)) unmarkReply(applying, on.channel, on.row, removed)
  return stored
}

export const deleteWithThread: OnMessage = (applying, operation, on) => {
  const stored = applyDelete(applying, operation, on)
  unmarkReply(applying, on.channel, on.row)
  return stored
}

function otherReaders({ directory }: Applying, by: Participant, ids: string[]): string[] {
  return [...new Set(ids)].sort().filter((id) => {
    const person = directory.people.get(id)
    return person?.kind === 'person' && id !== by.person.id && mayRead(by.channel, person.no)
  })
}

/** Undefined unless the root is a message that the sender may read. */
function findRoot(
  applying: Applying,
  target: number | null,
  { channel, person }: Participant,
): ThreadRow | undefined {
  const sql = 'SELECT key, sender, target, data FROM message WHERE key = ? AND kind = 0'
  const from = firstReadable(channel, person.no)
  for (let seq = target ?? 0, left = threadLimits.scannedMessages; seq >= from && left > 0; left--) {
    const row = applying.get<ThreadRow>(sql, messageKey(channel.no, seq))
    if (row === undefined || row.target === null) return row
    seq = dataOf(row).thread?.root ?? row.target
  }
  return undefined
}

/** The thread's authors and the people whom they mentioned by name; in a direct conversation, its members. */
function participantsOf(applying: Applying, root: ThreadRow, { channel }: Participant): string[] {
  const idOf = (no: number) => applying.directory.peopleByNo.get(no)?.id ?? ''
  if (channel.kind === 'direct') return [...channel.members.keys()].map(idOf)
  const sql = `SELECT key, sender, target, data FROM message INDEXED BY message_reply
    WHERE kind = 0 AND target IS NOT NULL AND target = ? AND key > ? AND key < ? ORDER BY key DESC LIMIT ?`
  const rows = [root]
  // The iterator also visits the rows that the loop appends.
  for (const { key } of rows) {
    const left = threadLimits.scannedMessages - rows.length
    if (left === 0) break
    rows.push(...applying.all<ThreadRow>(sql, seqOf(key), key, messageKey(channel.no + 1, 0), left))
  }
  return rows.flatMap((row) => {
    // The stored participants cover the replies beyond the scan.
    const { mentions, thread } = dataOf(row)
    return [idOf(row.sender), ...(mentions?.people ?? []), ...(thread?.participants ?? [])]
  })
}
