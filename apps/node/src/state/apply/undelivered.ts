/**
 * Messages that a node had acknowledged and that the state with which the facility continues lacks: after a recovery without
 * a majority, when a node's state is replaced by that of the others, or when they had waited at a site and are refused. They wait
 * here until their sender posts them again, under the same id, or discards them.
 */

import type { MessageData } from '@holdfast/api/contract/message-data'
import { bodyFields } from '@holdfast/api/contract/node-text'
import type { Row } from '@holdfast/db'
import { certainTime } from '../agreed-time.ts'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { RowReader } from '../authors.ts'
import type { Directory } from '../directory.ts'
import { retentionDaysOf } from '../facility-settings.ts'
import { channelNoOf, seqOf } from '../keys.ts'
import { nodeTextData } from '../node-text-data.ts'
import { frameFieldsOf, type Operation } from '../operations/codec.ts'
import { idSql } from '../record-key.ts'
import { CurrentCopy } from '../references/current-copy.ts'
import { withoutNames } from '../references/text-parts.ts'

export interface LeftMessage {
  /** Id of the sender. */
  from: string
  channel: string
  /** The sender's own id for it. */
  id: string
  body: string
  priority: number
  /** Milliseconds since 1970, when it was stored first. */
  at: number
  /** Why the facility refused it, or which files are lost with it; absent: it was stored once, and is whole. */
  reason?: string
  format?: 'markdown'
  /** From `frameFieldsOf`, with the `nodeText` of a node's message. */
  operation?: Record<string, unknown>
}

/** The text has its own column, so that erasure finds it. */
export const undeliveredContent = (operation: Operation): Omit<LeftMessage, 'from' | 'channel' | 'at'> => ({
  id: operation.clientId,
  body: operation.body,
  priority: operation.priority,
  ...(operation.data?.format === 'markdown' && { format: 'markdown' }),
  operation: {
    ...frameFieldsOf(operation),
    ...(operation.name === 'send' &&
      operation.data?.nodeText !== undefined && { nodeText: operation.data.nodeText }),
  },
})

/** Returns `message` itself unless its `nodeText` has the name of an erased person. */
export function withoutErasedPeople<Message extends Pick<LeftMessage, 'body' | 'operation'>>(
  directory: Directory,
  message: Message,
): Message {
  const before = nodeTextData(message.body, message.operation?.nodeText)?.nodeText
  if (before === undefined) return message
  const { body, nodeText } = bodyFields(
    withoutNames(before, (id) => directory.people.get(id)?.status === 'erased'),
  )
  return body === message.body ? message : { ...message, body, operation: { ...message.operation, nodeText } }
}

/** The IDs of the files that undelivered messages carry, and of their previews. */
export const undeliveredFilesSql = `SELECT kept.id FROM set_aside, json_each(operation, '$.files') attached
  JOIN file ON file.id = attached.value JOIN file kept ON kept.id IN (file.id, file.preview)`

/** Messages that one command brings, so that a batch stays small. */
export const undeliveredRows = 100

/** Has a row when the message `@id` of the person `@from` is set aside, or was. */
export const wasUndeliveredSql = `SELECT 1 FROM set_aside WHERE personId = @from AND clientId = @id
  UNION ALL SELECT 1 FROM settled_message WHERE personId = @from AND clientId = @id`

interface KeepPayload {
  node: string
  messages: LeftMessage[]
  /** How many from this node may wait for one person; absent: the node is trusted. */
  most?: number
}

const keep: Handler<KeepPayload> = (applying, { node, messages, most }, actor) => {
  if (messages.length > undeliveredRows)
    refuse('too-many', `A command can return at most ${undeliveredRows} undelivered messages.`)
  const kept = messages.filter((message) =>
    keepOne(applying, node, withoutErasedPeople(applying.directory, message)),
  )
  if (kept.length === 0) return 0
  const beyond = 'SELECT 1 FROM set_aside WHERE personId = ? AND node = ? LIMIT 1 OFFSET ?'
  if (most !== undefined && kept.some(({ from }) => applying.get(beyond, from, node, most) !== undefined))
    refuse('too-many', `This person already has ${most} undelivered messages from ${node}.`)
  applying.audit(actor, {
    action: 'message.set-aside',
    target: node,
    detail: { messages: kept.length, people: new Set(kept.map(({ from }) => from)).size },
  })
  return kept.length
}

/** False when its sender is gone or has got it back before, or when it is stored after all: a client that got no answer sends again by itself. */
function keepOne(applying: Applying, node: string, message: LeftMessage): boolean {
  const sender = applying.directory.people.get(message.from)
  if (sender === undefined || sender.status === 'erased') return false
  const stored = applying.get(
    'SELECT key FROM message WHERE sender = ? AND clientId = ?',
    sender.no,
    message.id,
  )
  if (stored !== undefined) return false
  if (applying.get(wasUndeliveredSql, { from: sender.id, id: message.id }) !== undefined) return false
  const copy = {
    channelId: message.channel,
    body: message.body,
    data: (message.operation ?? {}) as MessageData,
  }
  if (new CurrentCopy(applying, copy).isOriginalGone) return false
  applying.run(
    'INSERT INTO set_aside (personId, clientId, channelId, body, priority, at, node, reason, format, operation) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)',
    sender.id,
    message.id,
    message.channel,
    message.body,
    message.priority,
    Math.min(message.at, applying.at),
    node,
    message.reason ?? null,
    message.format ?? null,
    message.operation === undefined ? null : JSON.stringify(message.operation),
  )
  applying.changed('set_aside', `${sender.id} ${message.id}`)
  return true
}

/** The sender has decided: it is posted again, or discarded. */
const settle: Handler<{ ids: string[] }> = (applying, { ids }, actor) => {
  return ids.filter((clientId) => remove(applying, { personId: actor.id, clientId })).length
}

type UndeliveredKey = Row<'set_aside', 'personId' | 'clientId'>

/** Its ID is kept, so that no node returns it again. @returns false if it is gone already */
function remove(applying: Applying, { personId, clientId }: UndeliveredKey): boolean {
  const sql = 'DELETE FROM set_aside WHERE personId = ? AND clientId = ?'
  if (applying.run(sql, personId, clientId).changes === 0) return false
  applying.run('INSERT INTO settled_message (personId, clientId) VALUES (?, ?)', personId, clientId)
  applying.changed('set_aside', `${personId} ${clientId}`)
  return true
}

/**
 * Removes the undelivered copies of the messages in a range of keys: the same message, which its client has stored after all, and the
 * escalations of its sender's alarm. An undelivered edit outlasts another edit, so that its author can choose between them.
 */
export function dropUndeliveredCopies(
  applying: Applying,
  [from, to]: readonly [number, number],
  change: 'corrected' | 'ended',
): void {
  const channel = applying.directory.channelsByNo.get(channelNoOf(from))?.id
  const has = (sender: string, clientId: string) =>
    `EXISTS (SELECT 1 FROM person p CROSS JOIN message m ON m.sender = p.no
      WHERE p.id = ${sender} AND m.clientId = ${clientId} AND +m.key >= @from AND +m.key < @to)`
  const escalated = (id: string) => has("s.operation ->> '$.escalates.from'", id)
  const sql = `SELECT personId, clientId FROM set_aside s
    WHERE s.channelId = @channel AND (${has('s.personId', 's.clientId')} OR @hasEnded AND s.operation ->> 't' = 'edit' AND (
      s.operation ->> 'seq' BETWEEN @firstSeq AND @lastSeq OR ${has("s.operation ->> '$.queued.from'", "s.operation ->> '$.queued.id'")}))
    OR s.operation ->> '$.escalates.channel' = @channel
      AND (${escalated("s.operation ->> '$.escalates.id'")} OR ${escalated("s.operation ->> '$.escalates.revision'")})
    ORDER BY personId, clientId`
  const range = { from, to, firstSeq: seqOf(from), lastSeq: seqOf(to - 1) }
  for (const row of applying.all<UndeliveredKey>(sql, {
    ...range,
    channel,
    hasEnded: Number(change === 'ended'),
  }))
    remove(applying, row)
}

const dayMs = 86_400_000

/** The undelivered messages that are older than their channel's retention period, as many as 1 command removes. */
export function expiredUndelivered(directory: Directory, rows: RowReader): UndeliveredKey[] {
  const certain = certainTime(directory)
  if (certain === null) return []
  return rows
    .all<Row<'set_aside', 'personId' | 'clientId' | 'channelId' | 'at'>>(
      'SELECT personId, clientId, channelId, at FROM set_aside ORDER BY personId, clientId',
    )
    .filter(({ channelId, at }) => {
      // An unknown channel is a direct conversation that was started at a site.
      const channel = directory.channels.get(channelId) ?? { kind: 'direct', retentionDays: null }
      return at < certain - (retentionDaysOf(directory, channel) ?? Infinity) * dayMs
    })
    .slice(0, undeliveredRows)
}

const expire: Handler<Record<string, never>> = (applying, _, actor) => {
  const expired = expiredUndelivered(applying.directory, applying)
  for (const row of expired) remove(applying, row)
  if (expired.length > 0)
    applying.audit(actor, {
      action: 'message.undelivered-expired',
      target: 'facility',
      detail: { messages: expired.length },
    })
  return expired.length
}

const settleForProgram: Handler<{ program: string; ids: string[]; post: boolean }> = (
  applying,
  { program: id, ids, post },
  actor,
) => {
  const program = applying.directory.people.get(id)
  if (!program?.can) return refuse('not-found', 'There is no such program.')
  const messages = settle(applying, { ids }, { ...actor, id })
  if (messages !== 0)
    applying.audit(actor, {
      action: post ? 'message.resent' : 'message.discarded',
      target: id,
      detail: { name: program.name, messages },
    })
  return messages
}

/** Those of somebody who is erased. */
export function dropUndelivered(applying: Applying, personId: string): void {
  applying.run('DELETE FROM settled_message WHERE personId = ?', personId)
  const sql = `DELETE FROM set_aside WHERE personId = ? RETURNING ${idSql('set_aside')} AS id`
  for (const { id } of applying.all<{ id: string }>(sql, personId)) applying.changed('set_aside', id)
}

export const undeliveredHandlers = {
  'message.setAside': { apply: keep, by: 'node' },
  'message.expireUndelivered': { apply: expire, by: 'node' },
  'message.settle': { apply: settle, by: 'person' },
  'message.settleForProgram': { apply: settleForProgram, by: 'person' },
} satisfies Handlers
