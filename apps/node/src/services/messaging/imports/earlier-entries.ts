/**
 * Finds the entries of earlier imports. A client id changes with the names in the source, so a scratch database indexes the
 * stored messages by their original time. It contains no text.
 */
import { rmSync, writeFileSync } from 'node:fs'
import { entryKinds } from '@holdfast/api/contract/names'
import Database from 'better-sqlite3'
import { channelNoOf, messageKey } from '../../../state/keys.ts'
import { keyPrefix, updateKeyPrefix } from './entry-keys.ts'
import type { ImportRun } from './import-run.ts'

export interface StoredRow {
  key: number
  sender: number
  clientId: string
  /** Empty if the message was deleted. */
  body: string
  files: string | null
  revision: number | null
}

interface ScannedRow {
  key: number
  sender: number
  kind: number
  at: number
  target: number | null
  emoji: string | null
  isImported: number
}

const rowsPerSlice = 2000
/** Messages of all authors with the same time that are compared to detect a rename. */
const comparedMessages = 20
const reactionKind = entryKinds.indexOf('reaction')
const rowSql = 'SELECT key, sender, clientId, body, files, revision FROM message'
const scanSql = `SELECT key, sender, kind, coalesce(writtenAt, at) AS at, target, clientId GLOB '${keyPrefix}*' AS isImported,
  iif(kind = ${reactionKind}, data ->> 'emoji', NULL) AS emoji FROM message WHERE key > ? ORDER BY key LIMIT ${rowsPerSlice}`

const schema = `
  CREATE TABLE message (at, sender, key, PRIMARY KEY (at, sender, key)) WITHOUT ROWID;
  CREATE TABLE reaction (target, sender, emoji, key, PRIMARY KEY (target, sender, emoji)) WITHOUT ROWID;
  CREATE TABLE alias (stagedKey PRIMARY KEY, clientId) WITHOUT ROWID;`

const statementsOf = (state: Database.Database, index: Database.Database) => ({
  byKey: state.prepare<[number], StoredRow>(`${rowSql} WHERE key = ?`),
  byClientId: state.prepare<[number, string], StoredRow>(`${rowSql} WHERE sender = ? AND clientId = ?`),
  addMessage: index.prepare('INSERT INTO message VALUES (?, ?, ?)'),
  addReaction: index.prepare('INSERT OR IGNORE INTO reaction VALUES (?, ?, ?, ?)'),
  addAlias: index.prepare('INSERT OR REPLACE INTO alias VALUES (?, ?)'),
  atTime: index.prepare(`SELECT key FROM message WHERE at = ? LIMIT ${comparedMessages}`).pluck(),
  ofSender: index.prepare('SELECT key FROM message WHERE at = ? AND sender = ?').pluck(),
  reaction: index.prepare('SELECT key FROM reaction WHERE target = ? AND sender = ? AND emoji = ?').pluck(),
  alias: index.prepare('SELECT clientId FROM alias WHERE stagedKey = ?').pluck(),
})

export class EarlierEntries implements Disposable {
  /** The original time of the newest imported message, by the channel's number. */
  readonly newestAt = new Map<number, number>()
  readonly #file: string
  readonly #index: Database.Database
  readonly #sql: ReturnType<typeof statementsOf>

  constructor(state: Database.Database, file: string) {
    this.#file = file
    writeFileSync(file, '', { mode: 0o600 })
    this.#index = new Database(file)
    // SQLite's defensive mode refuses to turn the journal off.
    this.#index.unsafeMode()
    this.#index.exec(`PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; ${schema}`)
    // Locking the file for each lookup takes longer than the lookup.
    this.#index.pragma('locking_mode = EXCLUSIVE')
    this.#sql = statementsOf(state, this.#index)
  }

  async load({ db, pause }: Pick<ImportRun, 'db' | 'pause'>): Promise<void> {
    const scan = db.prepare<[number], ScannedRow>(scanSql)
    const add = this.#index.transaction((rows: ScannedRow[]) => {
      for (const { key, sender, kind, at, target, emoji } of rows.filter((row) => row.isImported)) {
        const no = channelNoOf(key)
        if (kind === reactionKind) this.#sql.addReaction.run(messageKey(no, target ?? 0), sender, emoji, key)
        if (kind !== 0) continue
        this.#sql.addMessage.run(at, sender, key)
        this.newestAt.set(no, Math.max(at, this.newestAt.get(no) ?? 0))
      }
    })
    for (let rows = scan.all(0); rows.length > 0; rows = scan.all(rows.at(-1)?.key ?? Infinity)) {
      add(rows)
      await pause()
    }
  }

  /** Also finds the entries of the current run. */
  find(sender: number | undefined, clientId: string): StoredRow | undefined {
    return sender === undefined ? undefined : this.#sql.byClientId.get(sender, clientId)
  }

  messagesAt(at: number, sender?: number): StoredRow[] {
    const keys = sender === undefined ? this.#sql.atTime.all(at) : this.#sql.ofSender.all(at, sender)
    return keys.flatMap((key) => this.#sql.byKey.get(key as number) ?? [])
  }

  reactionKey(target: number, sender: number, emoji: string): number | undefined {
    return this.#sql.reaction.get(target, sender, emoji) as number | undefined
  }

  /** Whether somebody edited or deleted the message in Holdfast. */
  isChangedHere({ key, revision }: StoredRow): boolean {
    if (revision === null) return false
    return !this.#sql.byKey.get(messageKey(channelNoOf(key), revision))?.clientId.startsWith(updateKeyPrefix)
  }

  /** The client id under which a staged message is stored. */
  clientIdOf(stagedKey: string): string {
    return (this.#sql.alias.get(stagedKey) as string | undefined) ?? stagedKey
  }

  setClientId(stagedKey: string, clientId: string): void {
    if (clientId !== stagedKey) this.#sql.addAlias.run(stagedKey, clientId)
  }

  [Symbol.dispose](): void {
    this.#index.close()
    rmSync(this.#file, { force: true })
  }
}
