/**
 * How entries come into a channel. A channel's entries have a dense sequence from 1 up; editing and deleting are
 * entries of their own that change an earlier one, so that a client that resumes after a sequence misses nothing.
 */
import { createHash } from 'node:crypto'
import { certainTime, keptFrom } from '../agreed-time.ts'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { AuthorsBetween } from '../authors.ts'
import type { DeleteCommand, EditCommand, MarksCommand, MessageCommand } from '../commands.ts'
import {
  admit,
  admitChange,
  admitRewrite,
  type ConversationAction,
  mayRead,
  type Participant,
} from '../conversation.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import type { MovedMark } from '../effects.ts'
import { messageKey } from '../keys.ts'
import { append, type Stored, storedBefore } from './entries.ts'
import { releaseFiles, useFiles } from './files.ts'

/** Messages that one retention command removes, so that no batch stops the writer for long. */
export const retentionRows = 2000

/** Pinned messages of one channel; the same in every version that knows the command. */
export const maxPins = 50

interface MessageRow {
  key: number
  sender: number
  clientId: string
  at: number
  kind: number
  revision: number | null
  body: string
  files: string | null
}

/** Time of the entry with a key. */
export const timeAtSql = 'SELECT at FROM message WHERE key = ?'

/** Nobody speaks through an edge node that was removed. */
function participant(
  { directory }: Applying,
  action: ConversationAction,
  [, channelNo, personNo]: MessageCommand | EditCommand | DeleteCommand,
  edge: number | undefined,
): Participant {
  if (edge !== undefined && !directory.edgesByNo.has(edge))
    refuse('forbidden', 'The edge node that forwarded this message was removed.')
  return admit(action, directory.channelsByNo.get(channelNo), directory.peopleByNo.get(personNo))
}

/** Returns the plain sequence, the cheapest form of the commonest outcome; a duplicate says so. */
export function applyMessage(applying: Applying, command: MessageCommand): number | { value: Stored } {
  const [, , , clientId, body, priority, reply, files = null, writtenAt = null, edge] = command
  const { channel, person } = participant(applying, 'send', command, edge)
  if (reply !== null && (reply < 1 || reply > channel.head))
    refuse('not-found', `Cannot reply to entry ${reply}: it does not exist in this channel.`)
  if (files !== null) {
    const [, channelNo, personNo] = command
    const earlier = storedBefore(applying, { channelNo, personNo, clientId, kind: 'text' })
    if (earlier) return { value: earlier }
  }
  const stored = append(applying, {
    channel,
    person,
    clientId,
    kind: 'text',
    priority,
    target: reply,
    stored: body,
    body,
    files: files === null ? null : useFiles(applying, files, { channel, person }),
    writtenAt,
    edge,
  })
  return stored.duplicate ? { value: stored } : stored.seq
}

export function applyEdit(applying: Applying, command: EditCommand): Stored {
  const [, channelNo, personNo, clientId, target, body, edge, seen] = command
  const by = participant(applying, 'change', command, edge)
  const { channel, person } = by
  const earlier = storedBefore(applying, { channelNo, personNo, clientId, kind: 'edit' })
  if (earlier) return earlier
  const row = changeable(applying, channel, target)
  admitChange('edit', row.sender, by)
  admitRewrite(target, by)
  if (seen !== undefined && row.revision !== null && row.revision > seen) {
    // An edge node forwards edits in the order written, so one that came through the same node is older.
    const key = messageKey(channel.no, row.revision)
    if (applying.get('SELECT 1 FROM message WHERE key = ? AND edge = ?', key, edge) === undefined)
      refuse('conflict', 'The message was edited elsewhere while this edit was queued.')
  }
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
    edge,
  })
  applying.run('UPDATE message SET body = ?, revision = ? WHERE key = ?', body, stored.seq, row.key)
  applying.audit(actorOf(person), {
    action: 'message.edited',
    target: channel.id,
    detail: { seq: target, by: stored.seq, before: digest(row.body), after: digest(body) },
  })
  return stored
}

export function applyDelete(applying: Applying, command: DeleteCommand): Stored {
  const [, channelNo, personNo, clientId, target, edge] = command
  const by = participant(applying, 'change', command, edge)
  const { channel, person } = by
  const earlier = storedBefore(applying, { channelNo, personNo, clientId, kind: 'delete' })
  if (earlier) return earlier
  const row = changeable(applying, channel, target)
  admitChange('delete', row.sender, by)
  admitRewrite(target, by)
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
  applying.run("UPDATE message SET body = '', files = NULL, revision = ? WHERE key = ?", stored.seq, row.key)
  releaseFiles(applying, row.key, row.key + 1)
  if (applying.run('DELETE FROM pin WHERE key = ?', row.key).changes > 0)
    applying.changed('channel', channel.id)
  applying.audit(actorOf(person), {
    action: 'message.deleted',
    target: channel.id,
    detail: { seq: target, by: stored.seq, before: digest(row.body) },
  })
  return stored
}

/** The row of a text entry that still has its text. An empty body is the tombstone: no text can be empty. */
function changeable(applying: Applying, channel: ChannelRecord, seq: number): MessageRow {
  const row = applying.get<MessageRow>('SELECT * FROM message WHERE key = ?', messageKey(channel.no, seq))
  if (row === undefined || row.kind !== 0)
    return refuse('not-found', `There is no message ${seq} in this channel.`)
  if (row.body === '') return refuse('conflict', `Message ${seq} was deleted.`)
  return row
}

export function applyMarks(applying: Applying, [, marks]: MarksCommand): void {
  const moved: MovedMark[] = []
  const authors = new AuthorsBetween(applying)
  for (const [channelNo, personNo, delivered, read] of marks) {
    const channel = applying.directory.channelsByNo.get(channelNo)
    if (!channel || !mayRead(channel, personNo)) continue
    const row = applying.get<{ delivered: number; read: number }>(
      'SELECT delivered, read FROM mark WHERE channelNo = ? AND personNo = ?',
      channelNo,
      personNo,
    )
    const newRead = Math.max(row?.read ?? 0, Math.min(read, channel.head))
    const newDelivered = Math.max(row?.delivered ?? 0, Math.min(delivered, channel.head), newRead)
    if (row !== undefined && row.delivered === newDelivered && row.read === newRead) continue
    applying.run(
      'INSERT INTO mark (channelNo, personNo, delivered, read, "index") VALUES (?, ?, ?, ?, ?) ON CONFLICT (channelNo, personNo) DO UPDATE SET delivered = excluded.delivered, read = excluded.read, "index" = excluded."index"',
      channelNo,
      personNo,
      newDelivered,
      newRead,
      applying.index,
    )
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

/** Removes entries below `floor` that retention keeps no longer, a bounded number at a time; says how many went. */
const expire: Handler<{ id: string; floor: number }> = (applying, p, actor) => {
  const channel = applying.directory.channels.get(p.id) ?? refuse('not-found', 'There is no such channel.')
  const certain = certainTime(applying.directory)
  const kept =
    certain === null
      ? channel.head + 1
      : keptFrom(channel, certain, (key) => applying.get<{ at: number }>(timeAtSql, key)?.at)
  const floor = Math.min(p.floor, kept, channel.floor + retentionRows)
  if (floor <= channel.floor) return 0
  const range = [messageKey(channel.no, channel.floor), messageKey(channel.no, floor)] as const
  applying.run('DELETE FROM message WHERE key >= ? AND key < ?', ...range)
  releaseFiles(applying, ...range)
  applying.run('UPDATE channel SET floor = ? WHERE id = ?', floor, p.id)
  const removed = floor - channel.floor
  applying.changed('channel', p.id)
  applying.effects.push({ e: 'expired', channelNo: channel.no, floor })
  applying.audit(actor, {
    action: 'channel.expired',
    target: p.id,
    detail: { name: channel.name, below: floor, entries: removed },
  })
  return removed
}

const pin: Handler<{ channel: string; seq: number; pinned: boolean }> = (applying, p, actor) => {
  const { channels, people } = applying.directory
  const { channel } = admit('pin', channels.get(p.channel), people.get(actor.id))
  const key = messageKey(channel.no, p.seq)
  const isPinned = applying.get('SELECT key FROM pin WHERE key = ?', key) !== undefined
  if (isPinned === p.pinned) return
  if (p.pinned) {
    changeable(applying, channel, p.seq)
    const [from, to] = [messageKey(channel.no, 0), messageKey(channel.no + 1, 0)]
    const pins = applying.all('SELECT key FROM pin WHERE key > ? AND key < ?', from, to)
    if (pins.length >= maxPins)
      refuse('too-many', `A channel can have ${maxPins} pinned messages; unpin one first.`)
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
  'message.export': { apply: noteExport, by: 'person', since: '0.2.0' },
  'message.pin': { apply: pin, by: 'person', since: '0.1.1' },
  'channel.expire': { apply: expire, by: 'node' },
} satisfies Handlers

const actorOf = (person: PersonRecord) => ({ id: person.id, name: person.name, remote: '' })
const digest = (body: string): string => createHash('sha256').update(body).digest('hex')
