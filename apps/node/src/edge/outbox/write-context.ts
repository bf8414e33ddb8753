/** Whose the entries in the outbox are, also when the core is rolled back to an earlier state. */

import { operations } from '@holdfast/api/contract/operations'
import type { RowReader } from '../../state/authors.ts'
import { directKeyOf, isPairKey, peerIdOf } from '../../state/direct-pairs.ts'
import { messageKey } from '../../state/keys.ts'
import { operationText, parseOperation } from '../../state/operations/codec.ts'
import { type RolledBackRow, rolledBackOperation } from '../../state/operations/rolled-back.ts'
import { entryNameSql, type ReplicaPosition, type StateFrame, type Writer } from '../link/protocol.ts'
import type { NewEntry, QueuedWrite } from './outbox.ts'

type Numbers = Pick<NewEntry, 'personNo' | 'channelNo'>

const namedBy = (state: RowReader, { personNo, channelNo }: Numbers) =>
  state.all<Pick<Writer, 'person' | 'changedAt' | 'channel'> & { directKey: string | null }>(
    'SELECT p.id AS person, p.updatedAt AS changedAt, c.id AS channel, directKey FROM person p, channel c WHERE p.no = ? AND c.no = ?',
    personNo,
    channelNo,
  )[0]

const nameAt = (state: RowReader, channelNo: number, seq: number) =>
  state.all<{ name: string }>(entryNameSql, messageKey(channelNo, seq))[0]?.name

/** By which the core sees whether it still has what it sent last. */
export function newestOf(state: RowReader): Pick<ReplicaPosition, 'newest'> {
  const [last] = state.all<{ no: number; head: number }>(
    'SELECT no, head FROM channel ORDER BY lastAt DESC LIMIT 1',
  )
  const name = last && nameAt(state, last.no, last.head)
  return last === undefined || name === undefined ? {} : { newest: [last.no, last.head, name] }
}

/** As the outbox keeps it. */
export function writerOf(
  state: RowReader,
  entry: Numbers & { command?: string; splitFrom?: unknown },
  session: string | null | undefined,
): string | null {
  const found = namedBy(state, entry)
  if (found === undefined || session === undefined) return null
  const { directKey, ...ids } = { ...found, splitFrom: entry.splitFrom }
  const named = isPairKey(directKey) ? { ...ids, peer: peerIdOf(directKey, ids.person) } : ids
  const operation = entry.command === undefined ? null : parseOperation(entry.command)
  if (operation?.target == null || operation.queued) return JSON.stringify({ ...named, session })
  const { name, channelNo, target } = operation
  const about = nameAt(state, channelNo, target)
  const revision = operations[name].revises ? revisionOf(state, channelNo, target) : undefined
  return JSON.stringify({ ...named, session, about, revision })
}

function revisionOf(state: RowReader, channelNo: number, target: number): Writer['revision'] {
  const sql = 'SELECT revision FROM message WHERE key = ?'
  const seq = state.all<{ revision: number | null }>(sql, messageKey(channelNo, target))[0]?.revision ?? 0
  return { seq, name: nameAt(state, channelNo, seq) }
}

/** An entry as people here are told of it: nobody is, when its numbers have become those of another person or channel. */
export function asShown(state: RowReader, entry: QueuedWrite): QueuedWrite {
  if (entry.writer === null) return entry
  const { person, channel, peer } = JSON.parse(entry.writer) as Writer
  const now = namedBy(state, entry)
  const isSame =
    now?.person === person && (peer ? now.directKey === directKeyOf(person, peer) : now.channel === channel)
  const numbers = isSame ? { channelNo: entry.channelNo } : { channelNo: 0, personNo: 0 }
  return { ...entry, command: operationText({ ...parseOperation(entry.command), ...numbers }) }
}

/** Messages, and last edits of older ones, that were written here and that the core has lost: they go to the core again, as undelivered messages. */
export function undoneBy(state: RowReader, { back = [], edgeNo = 0 }: StateFrame): NewEntry[] {
  const rowAt = (key: number) => state.all<RolledBackRow>('SELECT * FROM message WHERE key = ?', key)[0]
  const sql = 'SELECT * FROM message WHERE key > ? AND key < ? AND edge = ? ORDER BY key'
  return back.flatMap(([channelNo, head]) =>
    state
      .all<RolledBackRow>(sql, messageKey(channelNo, head), messageKey(channelNo + 1, 0), edgeNo)
      .flatMap((row) => {
        const operation = rolledBackOperation(row, head, rowAt)
        if (operation === null) return []
        const entry = {
          personNo: row.sender,
          channelNo,
          clientId: row.clientId,
          command: operationText(operation),
        }
        return {
          ...entry,
          at: row.writtenAt ?? row.at,
          isUrgent: false,
          writer: writerOf(state, entry, null),
        }
      }),
  )
}
