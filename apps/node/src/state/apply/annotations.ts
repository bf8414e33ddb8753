/** Annotations: entries, such as reactions, that attach `data` to a message without changing it. */
import { limits } from '@holdfast/api/contract/limits'
import type { EntryKind } from '@holdfast/api/contract/names'
import { ruleOf } from '@holdfast/api/contract/operations'
import { type Applying, refuse } from '../applying.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import { append } from './entries.ts'
import type { OnMessage } from './messages.ts'

/** Selects the annotations `a` of a message; its parameters are the sequence, the key, and the first key of the next channel. */
export const annotationsOf = {
  from: 'message a INDEXED BY message_annotation',
  // With bare parameters, SQLite recompiles the statement for each call.
  where: 'a.data IS NOT NULL AND a.kind <> 0 AND a.target = ?+0 AND a.key > ?+0 AND a.key < ?+0',
}

const countSql = `SELECT count(*) AS total, count(*) FILTER (WHERE a.sender = ?) AS own FROM ${annotationsOf.from} WHERE ${annotationsOf.where}`

/** Refuses an annotation beyond `factor` times the limits of the message with this key. */
export function demandAnnotationRoom(
  applying: Applying,
  { key, personNo }: { key: number; personNo: number },
  factor = 1,
): void {
  const range = [seqOf(key), key, messageKey(channelNoOf(key) + 1, 0)]
  const counts = applying.get<{ total: number; own: number }>(countSql, personNo, ...range)
  if ((counts?.own ?? 0) >= limits.annotationsPerPerson * factor)
    refuse('too-many', `You can respond to one message at most ${limits.annotationsPerPerson} times.`)
  if ((counts?.total ?? 0) >= limits.annotationsPerMessage * factor)
    refuse('too-many', `A message can have at most ${limits.annotationsPerMessage} responses.`)
}

/** One with `remove` in its data has twice the limits, so that a mistake can be taken back from a full message. */
export const applyAnnotation: OnMessage = (
  applying,
  { name, clientId, data = {}, writtenAt, edge },
  { channel, person, row },
) => {
  const target = seqOf(row.key)
  demandAnnotationRoom(applying, { key: row.key, personNo: person.no }, data.remove === true ? 2 : 1)
  const body = ruleOf(name).describe?.(data, `message ${target}`) ?? name
  const kind = ruleOf(name).kind as EntryKind
  const entry = { channel, person, clientId, kind, priority: 0, target, stored: body, body, files: null }
  return append(applying, { ...entry, data: JSON.stringify(data), writtenAt, edge })
}
