/** The table `reference`, which finds the entries that quote a message or name a person. */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { Applying } from '../applying.ts'
import { channelNoOf, seqOf } from '../keys.ts'
import { subjectsOf } from './text-parts.ts'

/** @param json the entry's `data` */
export function storeReferences(applying: Applying, key: number, json: string): void {
  if (!/"(nodeText|escalates|forwarded)":/.test(json)) return
  const { nodeText, escalates, forwarded }: MessageData = JSON.parse(json)
  for (const subject of [
    ...(nodeText ? subjectsOf(nodeText) : []),
    ...(escalates ? [alarmId(escalates)] : []),
    ...(forwarded ? [forwarded.from] : []),
    ...(forwarded?.id ? [alarmId({ from: forwarded.from, id: forwarded.id })] : []),
  ])
    applying.run('INSERT OR IGNORE INTO reference (key, subject) VALUES (?, ?)', key, subject)
}

/** For the entries with keys from `from` up to, but excluding, `to`. */
export function dropReferences(applying: Applying, from: number, to = from + 1): void {
  applying.run('DELETE FROM reference WHERE key >= ? AND key < ?', from, to)
}

export const entriesNaming = (applying: Applying, personId: string): number[] =>
  applying
    .all<{ key: number }>('SELECT key FROM reference WHERE subject = ? ORDER BY key', personId)
    .map(({ key }) => key)

/** The copies of a range of messages in 1 channel. An escalation without references is found by its alarm. */
export const copiesOf = (applying: Applying, from: number, to = from + 1): number[] =>
  applying
    .all<{ key: number }>(
      `SELECT r.key FROM message m CROSS JOIN person p ON p.no = m.sender CROSS JOIN reference r ON r.subject = p.id || ' ' || m.clientId
        WHERE m.key >= ? AND m.key < ?
       UNION SELECT c.channelNo * 4294967296 + c.seq FROM alarm a CROSS JOIN alarm c ON c.escalates = a.id
        WHERE a.channelNo = ? AND a.seq >= ? AND a.seq < ?
       ORDER BY 1`,
      ...[from, to, channelNoOf(from), seqOf(from), seqOf(to)],
    )
    .map(({ key }) => key)
