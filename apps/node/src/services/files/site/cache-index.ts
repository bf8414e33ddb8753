/** The metadata and the encryption key of an edge node's file cache, in a database of their own. */
import { openDatabase } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { isPlain, type KeyPair, storedKeysSql } from '../store/stored-keys.ts'

/**
 * `queued`: uploaded during an outage, so this is the only copy · `unsent`: the core has it, but no replicated message carries it yet ·
 * `sent`: a replicated message has carried it.
 */
export type CacheState = 'queued' | 'unsent' | 'sent'

export interface CachedFile {
  id: string
  size: number
  name: string
  type: string
  preview: string | null
  /** The core's digest if it is known, so that the ETag is the same at both nodes. */
  digest: string
  /** ID of the uploader; empty for a downloaded file. */
  personId: string
  state: CacheState
  /** Last use, ms since 1970. */
  usedAt: number
}

export class CacheIndex {
  readonly #db: Database.Database
  readonly files = new Map<string, CachedFile>()
  /** Files whose row is out of date. */
  readonly #changed = new Set<string>()

  constructor(file: string) {
    this.#db = openDatabase(file, { role: 'writer', synchronous: 'NORMAL' })
    // The store thread reads file_key, as it does in the core's cluster.db.
    this.#db.exec(`
      CREATE TABLE IF NOT EXISTS file_key (no INTEGER PRIMARY KEY, secret TEXT NOT NULL, recipient TEXT NOT NULL) STRICT;
      CREATE TABLE IF NOT EXISTS cached (id TEXT PRIMARY KEY, size INTEGER NOT NULL, name TEXT NOT NULL, type TEXT NOT NULL, preview TEXT,
        digest TEXT NOT NULL, personId TEXT NOT NULL, state TEXT NOT NULL, usedAt INTEGER NOT NULL) STRICT, WITHOUT ROWID`)
    for (const row of this.#db.prepare<[], CachedFile>('SELECT * FROM cached').all())
      this.files.set(row.id, row)
  }

  /** Empty before the first file. */
  recipients(): string[] {
    return this.#db.prepare<[], string>('SELECT recipient FROM file_key').pluck().all()
  }

  addKey({ secret, recipient }: KeyPair): void {
    this.#durably(() =>
      this.#db.prepare('INSERT OR IGNORE INTO file_key VALUES (1, ?, ?)').run(secret, recipient),
    )
  }

  /** Encrypts a key that the previous release stored, and leaves no copy in the write-ahead log. */
  sealKeys(sealed: (key: KeyPair) => KeyPair): void {
    for (const key of this.#db.prepare<[], KeyPair>(storedKeysSql).all().filter(isPlain)) {
      const sql = 'UPDATE file_key SET secret = @secret WHERE recipient = @recipient'
      this.#durably(() => this.#db.prepare(sql).run(sealed(key)))
      this.#db.pragma('wal_checkpoint(TRUNCATE)')
    }
  }

  add(file: CachedFile): void {
    if (file.state === 'queued') this.#durably(() => this.#write(file))
    else this.#write(file)
    this.files.set(file.id, file)
  }

  /** Takes effect at once, and reaches the disk with `save`. */
  update(file: CachedFile, change: Partial<Pick<CachedFile, 'state' | 'usedAt'>>): void {
    Object.assign(file, change)
    this.#changed.add(file.id)
  }

  remove(id: string): void {
    this.files.delete(id)
    this.#changed.add(id)
  }

  save(): void {
    if (this.#changed.size === 0) return
    const remove = this.#db.prepare('DELETE FROM cached WHERE id = ?')
    this.#db.transaction(() => {
      for (const id of this.#changed) {
        const file = this.files.get(id)
        if (file === undefined) remove.run(id)
        else this.#write(file)
      }
    })()
    const hasRemoved = [...this.#changed].some((id) => !this.files.has(id))
    this.#changed.clear()
    // Names of deleted files must not stay in the write-ahead log.
    if (hasRemoved) this.#db.pragma('wal_checkpoint(TRUNCATE)')
  }

  close(): void {
    this.#db.close()
  }

  #write(file: CachedFile): void {
    this.#db
      .prepare(
        'INSERT OR REPLACE INTO cached VALUES (@id, @size, @name, @type, @preview, @digest, @personId, @state, @usedAt)',
      )
      .run(file)
  }

  #durably(write: () => unknown): void {
    this.#db.pragma('synchronous = FULL')
    try {
      write()
    } finally {
      this.#db.pragma('synchronous = NORMAL')
    }
  }
}
