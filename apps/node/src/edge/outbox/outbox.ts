import { migrate, type OutboxRow, outboxMigrations } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { ReceiptRow } from '../../state/receipt-row.ts'
import type { SessionProof } from '../link/protocol.ts'

/** Files for a courier whose answers count; the entries of older ones are in newer ones. */
const keptFiles = 1000

const entryColumns = 'n, personNo, channelNo, command, at, proof, writer'
const notIn = (list: keyof Skipped) => `NOT IN (SELECT value FROM json_each(@${list}))`
const notSkipped = `personNo ${notIn('people')} AND n ${notIn('entries')}`

/** Numbers of the people, entries and channels that a read leaves out. */
export interface Skipped {
  people: number[]
  entries: number[]
  /** Urgent entries ignore this list. */
  channels: number[]
  /** People whose entries are left out unless they are exempt from the quota. */
  overQuota: number[]
}

export interface BatchRow extends QueuedWrite {
  /** 1 if it ignores its author's quota: it is urgent, or precedes an urgent entry of the same author and channel. */
  isExempt: 0 | 1
  /** The number of the queued entry that it refers to. */
  targetNo: number | undefined
}

/** The entries to forward next. An urgent batch has urgent entries and the earlier entries of their channels. */
export interface Batch {
  isUrgent: boolean
  rows: BatchRow[]
}

export type QueuedCount = [personNo: number, channelNo: number, entries: number]

/** An entry that waits for the line. */
export type QueuedWrite = Omit<OutboxRow<'waiting'>, 'clientId' | 'isUrgent'>
/** The proof of a device over an entry. */
export interface Signed {
  personNo: number
  clientId: string
  proof: string
}
/** What became of an entry that was to be kept: it waits, did so already, or has come back from the core, where it stands at this place. */
export type Kept = 'new' | 'known' | { seq: number; at: number } | { refused: string }

export type NewEntry = Omit<QueuedWrite, 'n' | 'proof'> & {
  clientId: string
  isUrgent: boolean
}

/**
 * What was written at the edge and the core has not answered yet. Each entry is on the disk before its sender is told that it is kept,
 * and goes when the core has stored or refused it.
 */
export class Outbox {
  readonly #db: Database.Database

  constructor(db: Database.Database) {
    this.#db = db
    // A rolled-back update keeps this database.
    migrate(db, outboxMigrations, Date.now, { allowNewer: true })
  }

  /**
   * Keeps entries with what proves who wrote them.
   * @param placeOf says where one stands that has come back from the core
   */
  keep(
    entries: readonly NewEntry[],
    voices: readonly SessionProof[],
    placeOf: (entry: NewEntry) => Exclude<Kept, string> | null,
  ): Kept[] {
    // Numbers follow the time: a copy of this node, or an earlier state of it, must not take a courier's answer for one to its own entries.
    const insert = this.#db.prepare(
      `INSERT INTO waiting (n, personNo, channelNo, clientId, command, at, isUrgent, writer)
       VALUES (max(@at * 100, (SELECT coalesce(max(seq), 0) + 1 FROM sqlite_sequence)), @personNo, @channelNo, @clientId, @command, @at, @isUrgent, @writer)
       ON CONFLICT DO NOTHING`,
    )
    return this.#db.transaction(() => {
      for (const voice of voices) this.#keepVoice(voice)
      return entries.map((entry) => {
        const position = placeOf(entry)
        if (position !== null) return position
        const { changes } = insert.run({ ...entry, isUrgent: Number(entry.isUrgent) })
        return changes > 0 ? 'new' : 'known'
      })
    })()
  }

  /** The first proof stays: a resend under the same ID may differ from the queued entry, such as in its file IDs. */
  sign({ personNo, clientId, proof }: Signed): void {
    this.#db
      .prepare('UPDATE waiting SET proof = ? WHERE personNo = ? AND clientId = ? AND proof IS NULL')
      .run(proof, personNo, clientId)
  }

  /** The oldest entries after a number. */
  after(n: number, limit: number): QueuedWrite[] {
    return this.#db
      .prepare(`SELECT ${entryColumns} FROM waiting WHERE n > ? ORDER BY n LIMIT ?`)
      .all(n, limit) as QueuedWrite[]
  }

  /** Always reads from the oldest entry, so that none overtakes an entry of its channel that was skipped before. */
  nextBatch(limit: number, skipped: Skipped, targetNoOf?: (command: string) => number | undefined): Batch {
    const lists = Object.entries(skipped).map(([name, list]) => [name, JSON.stringify(list)])
    const read = (sql: string) =>
      this.#db
        .prepare<[object], Omit<BatchRow, 'targetNo'>>(`${sql} ORDER BY n LIMIT @limit`)
        .all({ ...Object.fromEntries(lists), limit })
        .map((row) => ({ ...row, targetNo: targetNoOf?.(row.command) }))
    const select = (isExempt: string) =>
      `SELECT ${entryColumns}, ${isExempt} AS isExempt FROM waiting w
       WHERE ${notSkipped} AND (personNo ${notIn('overQuota')} OR isExempt)`
    const upToLast = (where: string) => `n <= (SELECT coalesce(max(n), 0) FROM last WHERE ${where})`
    const inChannel = 'last.channelNo = w.channelNo'
    // The first bound avoids a scan of the whole outbox when nothing is urgent.
    const urgent = read(
      `WITH last AS MATERIALIZED (SELECT channelNo, personNo, max(n) AS n FROM waiting WHERE isUrgent = 1 AND ${notSkipped} GROUP BY 1, 2)
       ${select(upToLast(`${inChannel} AND last.personNo = w.personNo`))} AND ${upToLast('1')} AND ${upToLast(inChannel)}`,
    )
    if (urgent.length > 0) return { isUrgent: true, rows: urgent }
    return { isUrgent: false, rows: read(`${select('0')} AND channelNo ${notIn('channels')}`) }
  }

  newest(limit: number): (QueuedWrite & NewEntry)[] {
    return this.#db
      .prepare('SELECT * FROM (SELECT * FROM waiting ORDER BY n DESC LIMIT ?) ORDER BY n')
      .all(limit) as (QueuedWrite & NewEntry)[]
  }

  /** Entries of the people with these ids. @param numbers only those among these */
  ofPeople(personIds: readonly string[], numbers?: readonly number[]): (QueuedWrite & NewEntry)[] {
    if (personIds.length === 0) return []
    const listed = 'IN (SELECT value FROM json_each(?))'
    const lists = numbers ? [personIds, numbers] : [personIds]
    return this.#db
      .prepare(
        `SELECT * FROM waiting WHERE writer ->> 'person' ${listed} ${numbers ? `AND n ${listed}` : ''} ORDER BY n`,
      )
      .all(...lists.map((list) => JSON.stringify(list))) as (QueuedWrite & NewEntry)[]
  }

  /** Queues a provisional channel's entries with those of the real one; their commands keep the old number. Returns each entry's author. */
  renumber(from: number, to: number): number[] {
    const sql = 'UPDATE waiting SET channelNo = ? WHERE channelNo = ? RETURNING personNo'
    return this.#db.prepare(sql).pluck().all(to, from) as number[]
  }

  counts(): QueuedCount[] {
    const sql = 'SELECT personNo, channelNo, count(*) FROM waiting GROUP BY 1, 2'
    return this.#db.prepare(sql).raw().all() as QueuedCount[]
  }

  /** Removes entries that the core has answered; those that were still here. A voice is kept as long as somebody's entries wait. */
  answered(entries: readonly number[]): QueuedWrite[] {
    const remove = this.#db.prepare(`DELETE FROM waiting WHERE n = ? RETURNING ${entryColumns}`)
    return this.#db.transaction(() => {
      const removed = entries.flatMap((n) => remove.all(n) as QueuedWrite[])
      this.#db.exec('DELETE FROM voice WHERE personNo NOT IN (SELECT personNo FROM waiting)')
      return removed
    })()
  }

  /** A courier's file with this id is made of what waits here. */
  carry(fileId: string): void {
    const { lastInsertRowid } = this.#db.prepare('INSERT INTO carried (id) VALUES (?)').run(fileId)
    this.#db.prepare('DELETE FROM carried WHERE no <= ?').run(Number(lastInsertRowid) - keptFiles)
  }

  /** Not so for the file of a copy of this node, or of a later state of it: there the same numbers may be those of other entries. */
  wasCarried(fileId: string): boolean {
    return this.#db.prepare('SELECT 1 FROM carried WHERE id = ?').get(fileId) !== undefined
  }

  voices(): SessionProof[] {
    return this.#db.prepare('SELECT personNo, tokenHash, proof, nonce FROM voice').all() as SessionProof[]
  }

  /** Somebody has signed out here. */
  ended({ tokenHash, personNo }: Pick<SessionProof, 'tokenHash' | 'personNo'>): void {
    this.#db
      .prepare('INSERT OR REPLACE INTO ended (tokenHash, personNo) VALUES (?, ?)')
      .run(tokenHash, personNo)
  }

  /** Hashes of the tokens of sessions that have ended here, and perhaps not at the core. */
  signedOut(): string[] {
    return this.#db.prepare('SELECT tokenHash FROM ended').pluck().all() as string[]
  }

  /** Those that the core can end: it has what their people wrote, but for the entries that it has put off. */
  toEnd(putOff: readonly number[]): string[] {
    return this.#db
      .prepare(
        'SELECT tokenHash FROM ended WHERE personNo NOT IN (SELECT personNo FROM waiting WHERE n NOT IN (SELECT value FROM json_each(?)))',
      )
      .pluck()
      .all(JSON.stringify(putOff)) as string[]
  }

  hasEnded(tokenHash: string): void {
    this.#db.prepare('DELETE FROM ended WHERE tokenHash = ?').run(tokenHash)
  }

  /** Remembers whose receipts the core lacks; the receipts themselves are in the state. */
  moved(receipts: readonly ReceiptRow[]): void {
    const insert = this.#db.prepare(
      'INSERT INTO moved (channelNo, personNo) VALUES (?, ?) ON CONFLICT DO NOTHING',
    )
    this.#db.transaction(() => {
      for (const [channelNo, personNo] of receipts) insert.run(channelNo, personNo)
    })()
  }

  /** @param isKept a courier may never arrive */
  takeMoved(isKept: boolean): [channelNo: number, personNo: number][] {
    const sql = isKept
      ? 'SELECT channelNo, personNo FROM moved'
      : 'DELETE FROM moved RETURNING channelNo, personNo'
    return this.#db.prepare(sql).raw().all() as [number, number][]
  }

  #keepVoice({ personNo, tokenHash, proof, nonce }: SessionProof): void {
    this.#db
      .prepare('INSERT OR REPLACE INTO voice (personNo, tokenHash, proof, nonce) VALUES (?, ?, ?, ?)')
      .run(personNo, tokenHash, proof, nonce)
  }
}
