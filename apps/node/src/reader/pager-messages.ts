/** Reads the messages that may ring a user's pager: urgent messages, alarms, direct messages and mentions. */

import { mentionsUser } from '@holdfast/api/contract/mentions'
import { priorities } from '@holdfast/api/contract/names'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { messageKey } from '../state/keys.ts'
import { type EntryRow, entryColumns, storedEntryText } from './pages.ts'
import type { PagerMessagesQuestion } from './protocol.ts'

/** The newest entries that are examined in each channel. */
const scannedEntries = 50_000
/** A pager shows less than this, even after Markdown is removed. */
const bodyLength = 8192

const urgent = priorities.indexOf('urgent')

interface Candidate extends Row<'message', 'key' | 'at' | 'priority' | 'data'> {
  from: string
}

export class PagerMessages {
  readonly #newestUpTo: Database.Statement<[number, number], { key: number; at: number }>
  readonly #candidates: Database.Statement<[number, number, number], Candidate>
  readonly #entry: Database.Statement<[number], EntryRow>

  constructor(db: Database.Database) {
    this.#newestUpTo = db.prepare(
      'SELECT key, at FROM message WHERE key > ? AND key <= ? ORDER BY key DESC LIMIT 1',
    )
    this.#candidates = db.prepare(
      `SELECT m.key, m.at, m.priority, m.data, p.id AS "from" FROM message m CROSS JOIN person p ON p.no = m.sender
       WHERE m.key > ? AND m.key <= ? AND m.kind = 0 AND m.body <> ''
         AND (? OR m.priority = ${urgent} OR instr(m.data, '"mentions":') > 0 OR instr(m.data, '"ack":') > 0)
       ORDER BY m.key DESC`,
    )
    this.#entry = db.prepare(
      `SELECT ${entryColumns} FROM message m JOIN person p ON p.no = m.sender WHERE m.key = ?`,
    )
  }

  /** @returns the JSON texts of the newest `limit` messages, oldest first */
  read({ user, channels, from, limit }: PagerMessagesQuestion): string[] {
    const found = channels.flatMap(({ id, channelNo, after, isDirect }) => {
      const own: { id: string; key: number; at: number }[] = []
      const range = this.#range(messageKey(channelNo, after), messageKey(channelNo + 1, 0) - 1, from)
      if (range === null) return own
      for (const row of this.#candidates.iterate(...range, Number(isDirect))) {
        const data = row.data === null ? undefined : JSON.parse(row.data)
        const isForAll = isDirect || row.priority === urgent || data?.ack !== undefined
        if (row.from === user.id || !(isForAll || mentionsUser({ ...row, kind: 'text', data }, user)))
          continue
        if (own.push({ id, key: row.key, at: row.at }) === limit) break
      }
      return own
    })
    const newest = found.sort((a, b) => a.at - b.at || a.key - b.key).slice(-limit)
    return newest.flatMap(({ id, key }) => {
      const row = this.#entry.get(key)
      return row === undefined ? [] : storedEntryText({ ...row, body: row.body.slice(0, bodyLength) }, id)
    })
  }

  /** Narrows the keys (`low`, `high`] to the entries from a time on. Times have no index, but never decrease within a channel. */
  #range(low: number, high: number, from: number): [number, number] | null {
    const newest = this.#newestUpTo.get(low, high)
    if (newest === undefined || newest.at < from) return null
    let [before, within] = [Math.max(low, newest.key - scannedEntries), newest.key]
    while (within - before > 1) {
      const middle = before + Math.floor((within - before) / 2)
      const row = this.#newestUpTo.get(before, middle)
      if (row === undefined || row.at < from) before = middle
      else within = middle
    }
    return [before, newest.key]
  }
}
