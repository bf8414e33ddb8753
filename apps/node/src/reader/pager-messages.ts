/** Reads the messages that may ring a user's pager: urgent messages, alarms, all-clears, direct messages and mentions. */

import { addsMention } from '@holdfast/api/contract/mentions'
import { priorities } from '@holdfast/api/contract/names'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { messageKey } from '../state/keys.ts'
import { type EntryRow, entryColumns, storedEntryText } from './pages.ts'
import type { PagerMessage, PagerMessagesQuestion } from './protocol.ts'

/** The newest entries that are examined in each channel. */
const scannedEntries = 50_000
/** The same with `until`: in all channels together, and at least in each. */
const scannedEarlier = { total: 10_000, perChannel: 200 } as const
/** Of each class, the newest texts are whole up to `total` characters, which is more than a pager lists. The rest are shortened. */
const textLength = { total: 512 * 1024, shortened: 4096 } as const

const urgent = priorities.indexOf('urgent')

interface Candidate extends Row<'message', 'key' | 'at' | 'priority' | 'data' | 'kind'> {
  id: string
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
      `SELECT m.key, m.at, iif(t.body <> '', t.priority, m.priority) AS priority, m.kind, m.clientId AS id, coalesce(t.data, m.data) AS data, p.id AS "from"
       FROM message m LEFT JOIN message t ON m.kind = 1 AND t.key = m.key - m.key % 4294967296 + m.target
         CROSS JOIN person p ON p.no = m.sender
       WHERE m.key > ? AND m.key <= ? AND (m.kind = 1 OR (m.kind = 0 AND m.body <> ''
         AND (? OR m.priority = ${urgent} OR instr(m.data, '"mentions":') > 0 OR instr(m.data, '"ack":') > 0
           OR instr(m.data, '"allClear":') > 0)))
       ORDER BY m.key DESC`,
    )
    this.#entry = db.prepare(
      `SELECT ${entryColumns} FROM message m JOIN person p ON p.no = m.sender WHERE m.key = ?`,
    )
  }

  /** @returns oldest first: the newest `limit` of each class, so that chat cannot displace urgent messages */
  read({ user, channels, from, until, limit }: PagerMessagesQuestion): PagerMessage[] {
    const scan =
      until === undefined
        ? scannedEntries
        : Math.max(scannedEarlier.perChannel, Math.floor(scannedEarlier.total / channels.length))
    const totals = counters()
    const found = channels.flatMap(({ id, channelNo, after, isDirect }) => {
      const own: { id: string; key: number; at: number; type: PageClass }[] = []
      const low = messageKey(channelNo, after)
      const head = this.#newestUpTo.get(low, messageKey(channelNo + 1, 0) - 1)
      if (head === undefined || head.at < from) return own
      const high =
        until === undefined || head.at <= until ? head.key : this.#lastBefore(low, head.key, until + 1)
      const start = this.#lastBefore(Math.max(low, high - scan), high, from)
      const unscanned = until === undefined && high - scan > low && this.#newestUpTo.get(low, high - scan)
      if (unscanned && unscanned.at >= from) own.push({ id, ...unscanned, type: 'scanLimit' })
      const hasRoom = quota(limit)
      for (const row of this.#candidates.iterate(start, high, Number(isDirect))) {
        const type = classOf(row, user, isDirect)
        if (type === null) continue
        totals[type] += 1
        if (hasRoom(type)) own.push({ id, key: row.key, at: row.at, type })
      }
      return own
    })
    const hasRoom = quota(limit)
    const newest = found.sort((a, b) => b.at - a.at || b.key - a.key).filter(({ type }) => hasRoom(type))
    const [counts, lengths] = [counters(), counters()]
    const messages = newest.flatMap(({ id, key, type }): PagerMessage[] => {
      const isLast = ++counts[type] === limit
      const row = this.#entry.get(key)
      if (row === undefined) return []
      const shorten = (body: string) => {
        if (until !== undefined) return body.slice(0, 1)
        lengths[type] += body.length
        const isWhole = lengths[type] <= textLength.total || body.length <= textLength.shortened
        return isWhole ? body : `${body.slice(0, textLength.shortened)}…`
      }
      const text = storedEntryText(
        {
          ...row,
          priority: type === 'urgent' ? urgent : row.priority,
          body: shorten(row.body),
          targetBody: row.targetBody && shorten(row.targetBody),
        },
        id,
      )
      if (type === 'scanLimit') return [{ text, isScanLimit: true }]
      return [{ text, ...(isLast && totals[type] > limit && { omitted: totals[type] - limit }) }]
    })
    return messages.reverse()
  }

  /** The key in [`low`, `high`] after which the entries from a time on begin. Times have no index, but never decrease within a channel. */
  #lastBefore(low: number, high: number, time: number): number {
    let [before, within] = [low, high + 1]
    while (within - before > 1) {
      const middle = before + Math.floor((within - before) / 2)
      const row = this.#newestUpTo.get(before, middle)
      if (row === undefined || row.at < time) before = middle
      else within = middle
    }
    return before
  }
}

type PageClass = 'alarm' | 'urgent' | 'allClear' | 'chat' | 'scanLimit'

const counters = (): Record<PageClass, number> => ({
  alarm: 0,
  urgent: 0,
  allClear: 0,
  chat: 0,
  scanLimit: 0,
})

function classOf(row: Candidate, user: PagerMessagesQuestion['user'], isDirect: boolean): PageClass | null {
  const data = row.data === null ? undefined : JSON.parse(row.data)
  const kind = row.kind === 0 ? 'text' : 'edit'
  if (row.from === user.id || (kind === 'text' && (data?.repeats || data?.stillActive))) return null
  if (data?.ack !== undefined) return 'alarm'
  if (kind === 'text' && data?.silenced) return null
  if (row.priority === urgent) return 'urgent'
  if (kind === 'text' && data?.allClear && !data.noFault) return 'allClear'
  return (isDirect && kind === 'text') || addsMention({ ...row, kind, data }, user) ? 'chat' : null
}

function quota(limit: number): (type: PageClass) => boolean {
  const counts = counters()
  return (type) => ++counts[type] <= limit
}
