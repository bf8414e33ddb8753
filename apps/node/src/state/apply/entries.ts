/** How an entry comes into a channel: the next sequence, one row, one frame. */

import type { MessageData } from '@holdfast/api/contract/message-data'
import { type EntryKind, entryKinds } from '@holdfast/api/contract/names'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { OperationKind } from '@holdfast/api/contract/protocol'
import { type Applying, refuse } from '../applying.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import type { PendingEffect } from '../effects.ts'
import { entryText } from '../entry-text.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import { nodeTextData } from '../node-text-data.ts'
import { storeReferences } from '../references/reference-rows.ts'

/** Result of an operation: the sequence, and whether the id had been stored before. */
export interface Stored {
  seq: number
  duplicate?: true
  /** It waits at an edge node whose line is cut, and has no sequence yet. */
  pending?: PendingEffect
}

const insertSql =
  'INSERT INTO message (key, sender, clientId, at, kind, priority, target, body, files, writtenAt, edge, data) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (sender, clientId) DO NOTHING'
/** Binding a parameter is costly even if it is null, so a plain message takes the defaults of the other 7 columns. */
const insertPlainSql =
  'INSERT INTO message (key, sender, clientId, at, body) VALUES (?, ?, ?, ?, ?) ON CONFLICT (sender, clientId) DO NOTHING'

export interface NewEntry {
  channel: ChannelRecord
  person: PersonRecord
  clientId: string
  kind: EntryKind
  priority: number
  target: number | null
  /** What the row stores; an edit's text lives in its target. */
  stored: string
  /** What the frame shows. */
  body: string
  /** What the frame shows of files, JSON; an edit's are in its target's row. */
  files: string | null
  /** Of an imported entry, never before the channel's last one; default: the time of the batch. */
  at?: number
  /** When it was written, if that was before it came; never after it was stored. */
  writtenAt?: number | null | undefined
  /** JSON text of `Entry.data`; an edit's is in its target's row. */
  data?: string | null
  /** Number of the edge node that it came through. */
  edge?: number | null | undefined
}

/** Appends an entry under the channel's next sequence. */
export function append(applying: Applying, entry: NewEntry): Stored {
  const { channel, person, clientId, priority, target, edge = null, data = null } = entry
  const seq = channel.head + 1
  const key = messageKey(channel.no, seq)
  const kind = entryKinds.indexOf(entry.kind)
  const { body, files, at = applying.at } = entry
  const writtenAt = entry.writtenAt == null ? null : Math.min(entry.writtenAt, at)
  const isPlain = kind === 0 && priority === 0 && (target ?? files ?? writtenAt ?? edge ?? data) === null
  const inserted = isPlain
    ? applying.run(insertPlainSql, key, person.no, clientId, at, entry.stored)
    : applying.run(
        insertSql,
        key,
        person.no,
        clientId,
        at,
        kind,
        priority,
        target,
        entry.stored,
        entry.kind === 'text' ? files : null,
        writtenAt,
        edge,
        entry.kind === 'edit' ? null : data,
      )
  if (inserted.changes === 0) return duplicate(applying, entry)
  if (data !== null && entry.kind !== 'edit') storeReferences(applying, key, data)
  const row = {
    key,
    clientId,
    fromId: person.id,
    at,
    kind,
    priority,
    target,
    revision: null,
    body,
    files,
    writtenAt,
    lostNode: null,
    data,
  }
  applying.appended(channel, seq, `{"t":"entry",${entryText(row, channel.id)}`)
  channel.lastAt = at
  return { seq }
}

/** The fields of an entry whose text the state machine writes. */
export function writtenByNode(
  text: NodeText,
  more?: MessageData,
): Pick<NewEntry, 'stored' | 'body' | 'data' | 'files' | 'priority' | 'target'> {
  const body = inEnglish(text)
  const textData = nodeTextData(body, text)
  const data = more ? { ...textData, ...more } : textData
  return {
    stored: body,
    body,
    data: data ? JSON.stringify(data) : null,
    files: null,
    priority: 0,
    target: null,
  }
}

/** The id was stored before: the same sequence again, so that sending twice is sending once. */
function duplicate(applying: Applying, { channel, person, clientId, kind }: NewEntry): Stored {
  return (
    storedBefore(applying, { channelNo: channel.no, personNo: person.no, clientId, kind }) ??
    refuse('internal', msg`The message ${clientId} could not be stored.`)
  )
}

/** Result of an earlier command with the same id; null when there was none. */
export function storedBefore(
  applying: Applying,
  {
    channelNo,
    personNo,
    clientId,
    kind,
  }: { channelNo: number; personNo: number; clientId: string; kind: OperationKind },
): Stored | null {
  const row = applying.get<{ key: number; kind: number }>(
    'SELECT key, kind FROM message WHERE sender = ? AND clientId = ?',
    personNo,
    clientId,
  )
  if (row === undefined) return null
  if (channelNoOf(row.key) !== channelNo || entryKinds[row.kind] !== kind) {
    return refuse(
      'conflict',
      msg`The id ${clientId} was already used for a different request; give each frame a unique id.`,
    )
  }
  return { seq: seqOf(row.key), duplicate: true }
}
