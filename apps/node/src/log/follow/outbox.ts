import type Database from 'better-sqlite3'
import type { MarkRow } from '../../state/effects.ts'
import type { Voice } from './protocol.ts'

/** Changes whenever the tables do. */
const format = 5

/** Files for a courier whose answers count; the entries of older ones are in newer ones. */
const keptFiles = 1000

const ofOthers = 'personNo NOT IN (SELECT value FROM json_each(?))'

/** An entry that waits for the line. */
export interface WaitingEntry {
  /** Its place: entries leave in this order. */
  n: number
  personNo: number
  /** A command of the log. */
  command: string
  /** When it was written, ms since 1970. */
  at: number
  /** Of its writer's device, over what it says; null: none was asked for. */
  proof: string | null
  /** A Writer as JSON; null: it is not known. */
  writer: string | null
}
/** The proof of a device over an entry. */
export interface Signed {
  personNo: number
  clientId: string
  proof: string
}
/** What became of an entry that was to be kept: it waits, did so already, or has come back from home, where it stands at this place. */
export type Kept = 'new' | 'known' | { seq: number; at: number }

export type NewEntry = Omit<WaitingEntry, 'n' | 'proof'> & {
  channelNo: number
  clientId: string
  isUrgent: boolean
}

/**
 * What was written at the edge and home has not answered yet. Each entry is on the disk before its sender is told that it is kept,
 * and goes when home has stored or refused it.
 */
export class Outbox {
  readonly #db: Database.Database

  constructor(db: Database.Database) {
    this.#db = db
    if (db.pragma('user_version', { simple: true }) === 4)
      db.exec('BEGIN; ALTER TABLE waiting ADD COLUMN writer TEXT; PRAGMA user_version = 5; COMMIT')
    db.exec(`
      CREATE TABLE IF NOT EXISTS waiting (n INTEGER PRIMARY KEY AUTOINCREMENT, personNo INTEGER NOT NULL, channelNo INTEGER NOT NULL, clientId TEXT NOT NULL,
        command TEXT NOT NULL, at INTEGER NOT NULL, isUrgent INTEGER NOT NULL, proof TEXT, writer TEXT, UNIQUE (personNo, clientId)) STRICT;
      CREATE INDEX IF NOT EXISTS urgent ON waiting (personNo, channelNo, n) WHERE isUrgent = 1;
      CREATE TABLE IF NOT EXISTS voice (tokenHash TEXT PRIMARY KEY, personNo INTEGER NOT NULL, proof TEXT, nonce TEXT NOT NULL) STRICT, WITHOUT ROWID;
      CREATE TABLE IF NOT EXISTS ended (tokenHash TEXT PRIMARY KEY, personNo INTEGER NOT NULL) STRICT, WITHOUT ROWID;
      CREATE TABLE IF NOT EXISTS moved (channelNo INTEGER, personNo INTEGER, PRIMARY KEY (channelNo, personNo)) STRICT, WITHOUT ROWID;
      CREATE TABLE IF NOT EXISTS carried (no INTEGER PRIMARY KEY, id TEXT NOT NULL) STRICT;
      PRAGMA user_version = ${format};
    `)
  }

  /**
   * Keeps entries with what proves who wrote them.
   * @param placeOf says where one stands that has come back from home
   */
  keep(
    entries: readonly NewEntry[],
    voices: readonly Voice[],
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
        const place = placeOf(entry)
        if (place !== null) return place
        const { changes } = insert.run({ ...entry, isUrgent: Number(entry.isUrgent) })
        return changes > 0 ? 'new' : 'known'
      })
    })()
  }

  sign({ personNo, clientId, proof }: Signed): void {
    this.#db
      .prepare('UPDATE waiting SET proof = ? WHERE personNo = ? AND clientId = ?')
      .run(proof, personNo, clientId)
  }

  /** The oldest entries after a number. @param except numbers of people whose entries are left out */
  after(n: number, limit: number, except: readonly number[] = []): WaitingEntry[] {
    return this.#db
      .prepare(
        `SELECT n, personNo, command, at, proof, writer FROM waiting WHERE n > ? AND ${ofOthers} ORDER BY n LIMIT ?`,
      )
      .all(n, JSON.stringify(except), limit) as WaitingEntry[]
  }

  /** As `after`, only urgent ones, with what the same people wrote before them in the same channels. */
  urgentAfter(n: number, limit: number, except: readonly number[] = []): WaitingEntry[] {
    // A full outbox is not looked through for nothing.
    if (this.#db.prepare('SELECT 1 FROM waiting WHERE isUrgent = 1 LIMIT 1').get() === undefined) return []
    return this.#db
      .prepare(
        `SELECT n, personNo, command, at, proof, writer FROM waiting w WHERE n > ? AND ${ofOthers} AND
           n <= (SELECT max(n) FROM waiting u WHERE u.isUrgent = 1 AND u.personNo = w.personNo AND u.channelNo = w.channelNo) ORDER BY n LIMIT ?`,
      )
      .all(n, JSON.stringify(except), limit) as WaitingEntry[]
  }

  newest(limit: number): (WaitingEntry & NewEntry)[] {
    return this.#db
      .prepare('SELECT * FROM (SELECT * FROM waiting ORDER BY n DESC LIMIT ?) ORDER BY n')
      .all(limit) as (WaitingEntry & NewEntry)[]
  }

  /** Entries of the people with these ids. @param numbers only those among these */
  ofPeople(personIds: readonly string[], numbers?: readonly number[]): (WaitingEntry & NewEntry)[] {
    if (personIds.length === 0) return []
    const listed = 'IN (SELECT value FROM json_each(?))'
    const lists = numbers ? [personIds, numbers] : [personIds]
    return this.#db
      .prepare(
        `SELECT * FROM waiting WHERE writer ->> 'person' ${listed} ${numbers ? `AND n ${listed}` : ''} ORDER BY n`,
      )
      .all(...lists.map((list) => JSON.stringify(list))) as (WaitingEntry & NewEntry)[]
  }

  /** How many entries of each person wait. */
  counts(): [personNo: number, entries: number][] {
    return this.#db.prepare('SELECT personNo, count(*) FROM waiting GROUP BY personNo').raw().all() as [
      number,
      number,
    ][]
  }

  /** Removes entries that home has answered; those that were still here. A voice is kept as long as somebody's entries wait. */
  answered(entries: readonly number[]): WaitingEntry[] {
    const remove = this.#db.prepare(
      'DELETE FROM waiting WHERE n = ? RETURNING n, personNo, command, at, proof, writer',
    )
    return this.#db.transaction(() => {
      const removed = entries.flatMap((n) => remove.all(n) as WaitingEntry[])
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

  voices(): Voice[] {
    return this.#db.prepare('SELECT personNo, tokenHash, proof, nonce FROM voice').all() as Voice[]
  }

  /** Somebody has signed out here. */
  ended({ tokenHash, personNo }: Pick<Voice, 'tokenHash' | 'personNo'>): void {
    this.#db
      .prepare('INSERT OR REPLACE INTO ended (tokenHash, personNo) VALUES (?, ?)')
      .run(tokenHash, personNo)
  }

  /** Hashes of the tokens of sessions that have ended here, and perhaps not at home. */
  signedOut(): string[] {
    return this.#db.prepare('SELECT tokenHash FROM ended').pluck().all() as string[]
  }

  /** Those that home can end: it has what their people wrote, but for the entries that it has put off. */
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

  /** Remembers whose marks home lacks; the marks themselves are in the state. */
  moved(marks: readonly MarkRow[]): void {
    const insert = this.#db.prepare(
      'INSERT INTO moved (channelNo, personNo) VALUES (?, ?) ON CONFLICT DO NOTHING',
    )
    this.#db.transaction(() => {
      for (const [channelNo, personNo] of marks) insert.run(channelNo, personNo)
    })()
  }

  /** @param isKept a courier may never arrive */
  takeMoved(isKept: boolean): [channelNo: number, personNo: number][] {
    const sql = isKept
      ? 'SELECT channelNo, personNo FROM moved'
      : 'DELETE FROM moved RETURNING channelNo, personNo'
    return this.#db.prepare(sql).raw().all() as [number, number][]
  }

  #keepVoice({ personNo, tokenHash, proof, nonce }: Voice): void {
    this.#db
      .prepare('INSERT OR REPLACE INTO voice (personNo, tokenHash, proof, nonce) VALUES (?, ?, ?, ?)')
      .run(personNo, tokenHash, proof, nonce)
  }
}
