/**
 * How entries come into a channel. A channel's entries have a dense sequence from 1 up; editing and deleting are
 * entries of their own that change an earlier one, so that a client that resumes after a sequence misses nothing.
 */

import { editedData } from '@holdfast/api/contract/message-data'
import { msg } from '@holdfast/api/contract/node-text'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { textHashes } from '../audit/text-hashes.ts'
import { AuthorsBetween } from '../authors.ts'
import type { Actor, ReceiptsCommand } from '../commands.ts'
import { admit, isMember, type Participant } from '../conversation.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import type { MovedReceipt } from '../effects.ts'
import { messageKey, seqOf } from '../keys.ts'
import type { Operation } from '../operations/codec.ts'
import { isProtectedNotice, liveMessage, type TargetRow, targetSql } from '../operations/target.ts'
import { keptDataSql } from '../operations/thread-only-sql.ts'
import { cancelAlarmOf, reviseAlarm, withAlarm } from './alarms.ts'
import { append, type Stored, storedBefore } from './entries.ts'
import { releaseFiles } from './file-release.ts'
import { useFiles } from './files.ts'
import { followOriginal } from './references.ts'

/** Messages that one retention command removes, so that no batch stops the writer for long. */
export const retentionRows = 2000

/** Pinned messages of one channel; the same in every version that knows the command. */
export const maxPins = 50

/** The handler of an operation on the message `row`, after its permissions were checked. */
export type OnMessage = (
  applying: Applying,
  operation: Operation,
  on: Participant & { row: TargetRow },
) => Stored

/** Time of the entry with a key. */
export const timeAtSql = 'SELECT at FROM message WHERE key = ?'

/** Nobody could delete such a message. */
function refuseForgedNotice(message: { clientId: string; body: string }): void {
  if (isProtectedNotice(message))
    refuse('forbidden', msg`Only the node itself may post a notice of staff access.`)
}

export function applyMessage(
  applying: Applying,
  operation: Operation,
  { channel, person }: Participant,
): Stored {
  const { channelNo, personNo, clientId, body, priority, target: reply, files, writtenAt, edge } = operation
  if (body === '') refuse('bad-request', msg`A message cannot be empty.`)
  refuseForgedNotice(operation)
  if (reply !== null && (reply < 1 || reply > channel.head))
    refuse('not-found', msg`Cannot reply to entry ${reply}: it does not exist in this channel.`)
  const earlier = files && storedBefore(applying, { channelNo, personNo, clientId, kind: 'text' })
  if (earlier) return earlier
  return withAlarm(applying, operation, { channel, person }, (data) =>
    append(applying, {
      channel,
      person,
      clientId,
      kind: 'text',
      priority,
      target: reply,
      stored: body,
      body,
      files: files === undefined ? null : useFiles(applying, files, { channel, person }),
      data: dataText(data),
      writtenAt,
      edge,
    }),
  )
}

export const applyEdit: OnMessage = (applying, operation, { channel, person, row }) => {
  const { clientId, body, edge, seen } = operation
  const target = seqOf(row.key)
  if (body === '') refuse('bad-request', msg`A message cannot be empty.`)
  refuseForgedNotice({ clientId: row.clientId, body })
  if (seen !== undefined && row.revision !== null && row.revision > seen) {
    // An edge node forwards edits in the order written, so one that came through the same node is older.
    const key = messageKey(channel.no, row.revision)
    if (applying.get('SELECT 1 FROM message WHERE key = ? AND edge = ?', key, edge) === undefined)
      refuse('conflict', msg`The message was edited elsewhere while this edit was queued.`)
  }
  const data = dataText(editedData(row.data === null ? undefined : JSON.parse(row.data), operation.data))
  const stored = append(applying, {
    channel,
    person,
    clientId,
    kind: 'edit',
    priority: 0,
    target,
    stored: '',
    body,
    files: row.files,
    data,
    edge,
  })
  applying.run(
    'UPDATE message SET body = ?, data = ?, revision = ? WHERE key = ?',
    body,
    data,
    stored.seq,
    row.key,
  )
  applying.audit(actorOf(person), {
    action: 'message.edited',
    target: channel.id,
    detail: { seq: target, by: stored.seq, ...textHashes(applying.directory, row.body, body) },
  })
  if (row.data !== null && body !== row.body) reviseAlarm(applying, operation, person, stored.seq)
  followOriginal(applying, row)
  return stored
}

export const applyDelete: OnMessage = (applying, { clientId, edge }, { channel, person, row }) => {
  const target = seqOf(row.key)
  const stored = append(applying, {
    channel,
    person,
    clientId,
    kind: 'delete',
    priority: 0,
    target,
    stored: '',
    body: '',
    files: null,
    edge,
  })
  applying.run(
    `UPDATE message SET body = '', files = NULL, data = ${keptDataSql}, revision = ? WHERE key = ?`,
    stored.seq,
    row.key,
  )
  releaseFiles(applying, row.key, row.key + 1)
  cancelAlarmOf(applying, row.key, row.data, actorOf(person))
  if (applying.run('DELETE FROM pin WHERE key = ?', row.key).changes > 0)
    applying.changed('channel', channel.id)
  applying.audit(actorOf(person), {
    action: 'message.deleted',
    target: channel.id,
    detail: { seq: target, by: stored.seq, ...textHashes(applying.directory, row.body) },
  })
  followOriginal(applying, row)
  return stored
}

/** Deletes a message that never left its edge node. The tombstone occupies its ID, so that the sender's client cannot store it by resending. */
export function applyWithdrawal(applying: Applying, operation: Operation, by: Participant): Stored {
  const { channelNo, personNo, clientId, queued, edge } = operation
  const earlier = storedBefore(applying, { channelNo, personNo, clientId, kind: 'delete' })
  if (earlier) return earlier
  const empty = { priority: 0, target: null, stored: '', body: '', files: null, data: null }
  const { seq } = append(applying, { ...by, ...empty, clientId: queued?.id ?? '', kind: 'text', edge })
  const row = {
    ...empty,
    key: messageKey(channelNo, seq),
    sender: personNo,
    clientId,
    kind: 0,
    revision: null,
  }
  return applyDelete(applying, operation, { ...by, row })
}

export const applyPin: OnMessage = (applying, { data }, { channel, person, row }) => {
  const seq = seqOf(row.key)
  setPin(applying, { channel, seq, pinned: data?.pinned === true }, actorOf(person))
  return { seq }
}

export function storeReceipt(
  applying: Applying,
  { channelNo, personNo, delivered, read }: Omit<MovedReceipt, 'authors'>,
): void {
  applying.run(
    'INSERT INTO mark (channelNo, personNo, delivered, read, "index") VALUES (?, ?, ?, ?, ?) ON CONFLICT (channelNo, personNo) DO UPDATE SET delivered = excluded.delivered, read = excluded.read, "index" = excluded."index"',
    channelNo,
    personNo,
    delivered,
    read,
    applying.index,
  )
}

export function applyReceipts(applying: Applying, [, receipts]: ReceiptsCommand): void {
  const moved: MovedReceipt[] = []
  const authors = new AuthorsBetween(applying)
  for (const [channelNo, personNo, delivered, read] of receipts) {
    const channel = applying.directory.channelsByNo.get(channelNo)
    if (!channel || !isMember(channel, personNo)) continue
    const row = applying.get<{ delivered: number; read: number }>(
      'SELECT delivered, read FROM mark WHERE channelNo = ? AND personNo = ?',
      channelNo,
      personNo,
    )
    const newRead = Math.max(row?.read ?? 0, Math.min(read, channel.head))
    const newDelivered = Math.max(row?.delivered ?? 0, Math.min(delivered, channel.head), newRead)
    if (row !== undefined && row.delivered === newDelivered && row.read === newRead) continue
    storeReceipt(applying, { channelNo, personNo, delivered: newDelivered, read: newRead })
    const from = newRead > (row?.read ?? 0) ? (row?.read ?? 0) : (row?.delivered ?? 0)
    moved.push({
      channelNo,
      personNo,
      delivered: newDelivered,
      read: newRead,
      authors: authors.of(channelNo, from, newDelivered > (row?.delivered ?? 0) ? newDelivered : newRead),
    })
  }
  if (moved.length > 0) applying.effects.push({ e: 'marks', marks: moved })
}

/** The command behind `messages.pin`. */
const pin: Handler<{ channel: string; seq: number; pinned: boolean }> = (applying, p, actor) => {
  const { channels, people } = applying.directory
  const { channel } = admit('pin', channels.get(p.channel), people.get(actor.id))
  setPin(applying, { ...p, channel }, actor)
}

function setPin(
  applying: Applying,
  p: { channel: ChannelRecord; seq: number; pinned: boolean },
  actor: Actor,
): void {
  const { channel } = p
  const key = messageKey(channel.no, p.seq)
  const isPinned = applying.get('SELECT key FROM pin WHERE key = ?', key) !== undefined
  if (isPinned === p.pinned) return
  if (p.pinned) {
    liveMessage(applying.get<TargetRow>(targetSql, key), p.seq)
    const [from, to] = [messageKey(channel.no, 0), messageKey(channel.no + 1, 0)]
    const pins = applying.all('SELECT key FROM pin WHERE key > ? AND key < ?', from, to)
    if (pins.length >= maxPins)
      refuse('too-many', msg`A channel can have ${maxPins} pinned messages; unpin one first.`)
    applying.run('INSERT INTO pin (key) VALUES (?)', key)
  } else applying.run('DELETE FROM pin WHERE key = ?', key)
  applying.changed('channel', channel.id)
  applying.audit(actor, {
    action: p.pinned ? 'message.pinned' : 'message.unpinned',
    target: channel.id,
    detail: { seq: p.seq },
  })
}

/** Somebody takes a copy of what they read. */
const noteExport: Handler<{ channel: string; from: number | null; to: number | null }> = (
  applying,
  p,
  actor,
) => {
  const { channels, people } = applying.directory
  const { channel } = admit('read', channels.get(p.channel), people.get(actor.id))
  const { from, to } = p
  applying.audit(actor, {
    action: 'message.exported',
    target: channel.id,
    detail: { name: channel.name, from, to },
  })
}

export const messageHandlers = {
  'message.export': { apply: noteExport, by: 'person' },
  'message.pin': { apply: pin, by: 'person' },
} satisfies Handlers

const dataText = (data: object | undefined): string | null =>
  data === undefined ? null : JSON.stringify(data)
const actorOf = (person: PersonRecord) => ({ id: person.id, name: person.name, remote: '' })
