import { kindsWith } from '@holdfast/api/contract/operations'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { channelNoOf, messageKey, seqOf } from '../state/keys.ts'
import { currentTimeline, sharedWith } from '../state/timelines.ts'
import { IndexPurge } from './index-purge.ts'
import { type EntryRow, entryColumns } from './pages.ts'
import type { SearchAnswer, SearchQuestion } from './protocol.ts'
import { type ChangeCursor, ScrubbedMessages } from './scrubbed-messages.ts'
import { searchHits } from './search-hits.ts'
import { type IndexedMessage, messageTerms } from './search-terms.ts'

/**
 * Entries indexed in one transaction, of however many channels; the thread answers searches in between. A transaction writes
 * some 80 KB even for one entry.
 */
const chunkEntries = 500
/** Changes whenever the same message gives other terms. */
const format = 6
/** Longer words are looked through for shorter ones inside, as `pumpe` in `kühlwasserpumpe`. */
const compound = /^\p{L}{6,60}$/u

interface Position extends Row<'channel', 'no' | 'head' | 'floor'> {
  seq: number | null
  indexedFloor: number | null
}

/**
 * The full-text index: a database of its own beside cluster.db, derived from it and rebuilt when it is missing.
 * Each channel has a position, so it continues where it stopped; the log never waits for it.
 */
export class SearchIndex {
  private readonly cluster: Database.Database
  private readonly index: Database.Database
  /** Words of the chunk before, which need not be looked up again. */
  private stored: ReadonlySet<string> = new Set()
  private readonly scrubbed: ScrubbedMessages
  private readonly purge: IndexPurge
  /** Stored only after a step that changed the index. */
  private cursor: ChangeCursor = [0, '', '']

  constructor(cluster: Database.Database, index: Database.Database) {
    this.cluster = cluster
    this.index = index
    this.scrubbed = new ScrubbedMessages(cluster)
    this.purge = new IndexPurge(index)
  }

  /** @throws OutdatedIndexError when another version of this program made it */
  open(): void {
    const made = this.index.pragma('user_version', { simple: true })
    const isEmpty = this.index.prepare('SELECT 1 FROM sqlite_schema').get() === undefined
    if (!isEmpty && made !== format) throw new OutdatedIndexError()
    this.index.exec(`
      CREATE VIRTUAL TABLE IF NOT EXISTS entry USING fts5(terms, content='', contentless_delete=1, tokenize='ascii');
      CREATE VIRTUAL TABLE IF NOT EXISTS vocabulary USING fts5vocab(entry, row);
      CREATE TABLE IF NOT EXISTS position (channelNo INTEGER PRIMARY KEY, seq INTEGER NOT NULL, floor INTEGER NOT NULL) STRICT;
      CREATE TABLE IF NOT EXISTS branch (one INTEGER PRIMARY KEY, id TEXT NOT NULL) STRICT;
      CREATE TABLE IF NOT EXISTS compound (id INTEGER PRIMARY KEY, word TEXT NOT NULL UNIQUE) STRICT;
      CREATE VIRTUAL TABLE IF NOT EXISTS inside USING fts5(word, content='compound', content_rowid='id', tokenize='trigram', detail=none);
      CREATE TABLE IF NOT EXISTS change_cursor (one INTEGER PRIMARY KEY, json TEXT NOT NULL) STRICT;
      CREATE TABLE IF NOT EXISTS purge (one INTEGER PRIMARY KEY, wordId INTEGER NOT NULL, isMerging INTEGER NOT NULL) STRICT;
      CREATE TABLE IF NOT EXISTS purge_request (one INTEGER PRIMARY KEY) STRICT;
      INSERT INTO inside (inside, rank) VALUES ('secure-delete', 1);
      PRAGMA user_version = ${format};
    `)
    const stored = this.index.prepare<[], string>('SELECT json FROM change_cursor').pluck().get()
    const end = this.scrubbed.end()
    this.cursor = stored === undefined ? end : (JSON.parse(stored) as ChangeCursor)
    // A cursor beyond the end means that cluster.db was replaced by an older state.
    if (this.cursor[0] > end[0]) this.cursor = [0, '', '']
    if (stored === undefined) this.storeCursor(end)
  }

  close(): void {
    this.index.close()
  }

  /** Entries stored and not yet indexed. */
  lag(): number {
    return this.behind().reduce((sum, p) => sum + Math.max(0, p.head - Math.max(p.seq ?? 0, p.floor - 1)), 0)
  }

  /** Indexes up to chunkEntries entries, of these channels or all; false when there was nothing to do. */
  step(channels: ReadonlySet<number> | null = null): boolean {
    this.followTimeline()
    if (this.followErasures()) return true
    const positions = this.behind(channels)
    if (positions.length === 0) {
      const hasPurged = this.purge.step()
      if (hasPurged) this.stored = new Set()
      return hasPurged
    }
    this.stored = this.index.transaction(() => this.advance(positions))()
    return true
  }

  /** Reindexes messages that an erasure rewrote; false when there were none. */
  private followErasures(): boolean {
    const { index } = this
    for (;;) {
      const found = this.scrubbed.after(this.cursor)
      if (found === null) return false
      const { messages, next } = found
      if (messages.length > 0) {
        const indexedSeq = index
          .prepare<[number], number>('SELECT seq FROM position WHERE channelNo = ?')
          .pluck()
        index.transaction(() => {
          for (const { key, ...message } of messages) {
            if (seqOf(key) > (indexedSeq.get(channelNoOf(key)) ?? 0)) continue
            const terms = messageTerms(message)
            index.prepare('DELETE FROM entry WHERE rowid = ?').run(key)
            index.prepare('INSERT INTO entry (rowid, terms) VALUES (?, ?)').run(key, terms.join(' '))
            this.keepCompounds(new Set(terms))
          }
          this.purge.begin()
          this.storeCursor(next)
        })()
      }
      this.cursor = next
      if (messages.length > 0) return true
    }
  }

  private storeCursor(cursor: ChangeCursor): void {
    this.index
      .prepare('INSERT OR REPLACE INTO change_cursor (one, json) VALUES (1, ?)')
      .run(JSON.stringify(cursor))
  }

  /** The state of an edge node goes back with that of its core, and gets other entries at the same places. */
  private followTimeline(): void {
    const { cluster, index } = this
    const known = index.prepare('SELECT id FROM branch').pluck().get() as string | undefined
    const current = currentTimeline(cluster)
    if (known === current) return
    const shared = sharedWith(cluster, known ?? current)
    const positions = index.prepare('SELECT channelNo, seq FROM position').raw().all() as [number, number][]
    index.transaction(() => {
      for (const [no, seq] of positions) {
        const head = shared?.(no) ?? seq
        if (head >= seq) continue
        index
          .prepare('DELETE FROM entry WHERE rowid > ? AND rowid <= ?')
          .run(messageKey(no, head), messageKey(no, seq))
        index.prepare('UPDATE position SET seq = ? WHERE channelNo = ?').run(head, no)
        this.purge.request()
      }
      index.prepare('INSERT OR REPLACE INTO branch (one, id) VALUES (1, ?)').run(current)
    })()
  }

  private behind(channels: ReadonlySet<number> | null = null): Position[] {
    const only = channels === null ? 'IS NOT NULL' : `IN (${[...channels].join()})`
    const indexed = columnsOf(this.index, ['channelNo', 'seq', 'floor'], `position WHERE channelNo ${only}`)
    const stored = columnsOf(this.cluster, ['no', 'head', 'floor'], `channel WHERE no ${only}`)
    const rowOf = new Map(indexed.channelNo.map((no, row) => [no, row]))
    const positions: Position[] = []
    for (const [i, no] of stored.no.entries()) {
      const row = rowOf.get(no) ?? -1
      const head = stored.head[i] ?? 0
      const floor = stored.floor[i] ?? 1
      const seq = indexed.seq[row] ?? null
      const indexedFloor = indexed.floor[row] ?? null
      if (head !== (seq ?? 0) || floor > (indexedFloor ?? 1))
        positions.push({ no, head, floor, seq, indexedFloor })
    }
    // In the order of their keys: FTS5 begins another segment whenever a key is lower than the one before.
    return positions.sort((a, b) => a.no - b.no)
  }

  /** Indexes one chunk, from the first of these channels on. Returns the words of its entries. */
  private advance(positions: readonly Position[]): Set<string> {
    const { cluster, index } = this
    const read = cluster.prepare(
      `SELECT ${entryColumns}, m.sender FROM message m JOIN person p ON p.no = m.sender WHERE m.key > ? AND m.key < ? ORDER BY m.key LIMIT +?`,
    )
    // A moderator who deletes a file edits somebody else's message. An erasure also edits notices, which are not indexed.
    const senderOf = cluster
      .prepare<[number], number>('SELECT sender FROM message WHERE key = ? AND kind = 0')
      .pluck()
    const insert = index.prepare('INSERT INTO entry (rowid, terms) VALUES (?, ?)')
    const remove = index.prepare('DELETE FROM entry WHERE rowid = ?')
    const expire = index.prepare('DELETE FROM entry WHERE rowid >= ? AND rowid < ?')
    const move = index.prepare(
      'INSERT INTO position (channelNo, seq, floor) VALUES (?, ?, ?) ON CONFLICT (channelNo) DO UPDATE SET seq = excluded.seq, floor = excluded.floor',
    )
    const words = new Set<string>()
    const keep = (key: number, message: IndexedMessage) => {
      const terms = messageTerms(message)
      if (terms.length > 0) insert.run(key, terms.join(' '))
      for (const term of terms) words.add(term)
    }
    const indexedKinds = kindsWith('isIndexed')
    let room = chunkEntries
    let hasRemoved = false
    for (const { no, head, floor, seq, indexedFloor } of positions) {
      // An edge node empties a channel that leaves its scope.
      if (head < (seq ?? 0)) {
        expire.run(messageKey(no, 0), messageKey(no + 1, 0))
        move.run(no, 0, 1)
        hasRemoved = true
        break
      }
      const hasExpired = floor > (indexedFloor ?? 1)
      if (hasExpired) expire.run(messageKey(no, indexedFloor ?? 1), messageKey(no, floor))
      hasRemoved ||= hasExpired
      let last = Math.max(seq ?? 0, floor - 1)
      const rows = read.all(messageKey(no, last), messageKey(no + 1, 0), room) as (EntryRow &
        IndexedMessage)[]
      for (const row of rows) {
        last = row.key - messageKey(no, 0)
        if (row.kind === 0) {
          // Behind the position nothing of it is in the index: both move in one transaction.
          keep(row.key, row)
        } else if (indexedKinds.includes(row.kind) && row.target !== null && row.target >= floor) {
          const key = messageKey(no, row.target)
          remove.run(key)
          hasRemoved = true
          const sender = senderOf.get(key)
          if (row.targetBody !== null && sender !== undefined)
            keep(key, { sender, body: row.targetBody, files: row.targetFiles })
        }
      }
      move.run(no, last, floor)
      room -= rows.length
      // What has expired may have been any number of entries.
      if (room === 0 || hasExpired) break
    }
    if (hasRemoved) this.purge.request()
    this.keepCompounds(words)
    return words
  }

  private keepCompounds(words: ReadonlySet<string>): void {
    const { index } = this
    const add = index.prepare('INSERT OR IGNORE INTO compound (word) VALUES (?)')
    const find = index.prepare('INSERT INTO inside (rowid, word) VALUES (?, ?)')
    for (const word of words) {
      if (this.stored.has(word) || !compound.test(word)) continue
      const { changes, lastInsertRowid } = add.run(word)
      if (changes > 0) find.run(lastInsertRowid, word)
    }
  }

  search(question: SearchQuestion): SearchAnswer {
    return { ...searchHits({ cluster: this.cluster, index: this.index }, question), lag: this.lag() }
  }
}

/** Every search reads all channels, and 1 JSON text costs far less than thousands of row objects. */
function columnsOf<Name extends string>(
  db: Database.Database,
  names: Name[],
  source: string,
): Record<Name, number[]> {
  const sql = `SELECT json_object(${names.map((name) => `'${name}', json_group_array(${name})`)}) FROM ${source}`
  return JSON.parse(db.prepare(sql).pluck().get() as string)
}

/** Another version of this program made the index; it is to be made again. */
export class OutdatedIndexError extends Error {}
