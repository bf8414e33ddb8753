import { limits } from '@holdfast/api/contract/limits'
import type Database from 'better-sqlite3'
import { MentionRows } from '../state/mention-rows.ts'
import { type EntryRow, entryColumns, storedEntryText } from './pages.ts'
import type { MentionsAnswer, MentionsQuestion } from './protocol.ts'

/** Messages with a mention of anybody that are examined in all channels together, and at least in each. */
const scanned = { total: 50_000, perChannel: 200 } as const

/** Reads a user's newest mentions across channels. */
export class MentionReader {
  readonly #rows: MentionRows
  readonly #entry: Database.Statement<[number], EntryRow>

  constructor(db: Database.Database) {
    this.#rows = new MentionRows(db)
    this.#entry = db.prepare(
      `SELECT ${entryColumns} FROM message m JOIN person p ON p.no = m.sender WHERE m.key = ?`,
    )
  }

  newest({ user, channels, limit }: MentionsQuestion): MentionsAnswer {
    const startedAt = performance.now()
    const scan = Math.max(scanned.perChannel, Math.floor(scanned.total / channels.length))
    const all = channels
      .flatMap(({ id, ...range }) =>
        this.#rows.find(user, { ...range, scan }, limit + 1).found.map((row) => ({ ...row, id })),
      )
      .sort((a, b) => b.at - a.at || b.key - a.key)
    const entries: string[] = []
    let bytes = 0
    for (const { key, id } of all.slice(0, limit)) {
      const row = this.#entry.get(key)
      if (row === undefined) continue
      entries.push(storedEntryText(row, id))
      bytes += Buffer.byteLength(row.body)
      if (bytes > limits.pageBytes) break
    }
    return { entries, more: all.length > entries.length, ms: performance.now() - startedAt }
  }
}
