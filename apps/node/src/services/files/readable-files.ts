/** The content of files, for those who may read a message that carries them, from this node or from another one. */

import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { FileView } from '@holdfast/api/contract/files'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Authority } from '../../data/authority.ts'
import { lru } from '../../platform/lru.ts'
import { isReadable, usesSql } from '../../state/apply/files.ts'
import { demandShownDevice } from '../identity/auth/device-policy.ts'
import type { Fetches } from './fetches.ts'
import type { FileCopies } from './replication/file-copies.ts'
import type { FileStore } from './store/file-store.ts'
import { partBytes } from './upload/parts.ts'

/** Sums of contents that are remembered: each costs reading the whole file. */
const maxSums = 1000

export type FileRow = Row<'file', 'id' | 'size' | 'name' | 'type' | 'digest' | 'personNo' | 'held'>

/** A file that somebody may read. */
export interface ReadableFile extends FileView {
  /** Stands for the content, hex. */
  digest: string
  /** Content from `start` up to, not with, `end`, in memory of its own. @throws when it is not what was stored */
  read(start: number, end: number): AsyncGenerator<Uint8Array>
  /** SHA-256 of the content, base64; null: this node does not have all of it. */
  sha256(): Promise<string | null>
}

export interface ReadableFilesOptions {
  core: Authority
  store: FileStore
  fetches: Fetches
  copies: () => FileCopies | null
  /** Replaces a damaged file by that of another node, and records that. */
  repair: (file: { id: string; name: string }) => Promise<boolean>
}

export class ReadableFiles {
  readonly #o: ReadableFilesOptions
  readonly #rows: Database.Statement
  readonly #uses: Database.Statement
  readonly #previews: Database.Statement
  readonly #sums = lru<string, Promise<string | null>>(maxSums)

  constructor(options: ReadableFilesOptions) {
    this.#o = options
    const { db } = options.core
    this.#rows = db.prepare('SELECT id, size, digest, name, type, personNo, held FROM file WHERE id = ?')
    this.#uses = db.prepare(usesSql).pluck()
    // Without the plus, SQLite would compile the statement again for every call.
    this.#previews = db.prepare(
      'SELECT 1 FROM file_use JOIN file ON id = fileId WHERE key = (SELECT key FROM file_use WHERE fileId = ? LIMIT 1) AND +preview = ?',
    )
  }

  /** What the log knows of a file. */
  row(id: string): FileRow | undefined {
    return this.#rows.get(id) as FileRow | undefined
  }

  /** @throws HoldfastError `not-found` also for a file that the caller may not read */
  find(id: string, caller: Caller): ReadableFile {
    const { size, digest, name, type } = this.#demandReadable(id, caller)
    return {
      id,
      name,
      size,
      type,
      digest: digest.toString('hex'),
      read: (start, end) => {
        // Browsers fetch the small pictures of a talk without being asked to.
        if (this.#previews.get(id, id) === undefined) this.#o.fetches.note(id, caller.personId)
        return this.#readAs(caller, id, this.read({ id, name, size }, start, end))
      },
      sha256: () => this.#sha256(id, size),
    }
  }

  /** Content that lies at this node. @throws HoldfastError when it does not, or is not what was stored */
  async *readHere(id: string, size: number, start = 0, end = size): AsyncGenerator<Uint8Array> {
    if (start >= end) return
    const part = (at: number) =>
      this.#o.store.ask('read', { id, size, start: at, end: Math.min(end, at + partBytes) })
    // The next part is read while this one is sent.
    for (let at = start, next = part(at); at < end; at += partBytes) {
      const bytes = await next
      if (bytes === null)
        throw new HoldfastError('internal', `The file ${id} is damaged or missing on this node.`)
      if (at + partBytes < end) next = part(at + partBytes)
      // It is told above, if the client is still there by then.
      next.catch(() => {})
      yield bytes
    }
  }

  #demandReadable(id: string, caller: Caller): FileRow {
    const file = this.row(id)
    const { directory } = this.#o.core
    demandShownDevice(directory, caller)
    const person = directory.people.get(caller.personId)
    const uses = this.#uses.all(id) as number[]
    if (
      file === undefined ||
      person === undefined ||
      !isReadable(directory, person, { personNo: file.personNo, uses })
    )
      throw new HoldfastError(
        'not-found',
        'There is no such file, or you are not in a channel that contains it.',
      )
    if (file.held !== null) throw quarantined(file.held)
    return file
  }

  /** Access ends in the middle of a download, too. */
  async *#readAs(caller: Caller, id: string, content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let isFirst = true
    for await (const bytes of content) {
      if (!isFirst) this.#demandReadable(id, caller)
      isFirst = false
      yield bytes
    }
  }

  /** Content from this node or another one, without a permission check. */
  async *read(
    file: Pick<FileRow, 'id' | 'name' | 'size'>,
    start: number,
    end: number,
  ): AsyncGenerator<Uint8Array> {
    const { id, size } = file
    let at = start
    try {
      for await (const bytes of this.readHere(id, size, start, end)) {
        // Who takes them may free them, and then they have no length.
        at += bytes.length
        yield bytes
      }
      return
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
    }
    const copies = this.#o.copies()
    if (copies === null)
      throw new HoldfastError(
        'not-found',
        'The content of this file is missing: it was not in the backup from which this node was restored, or it was lost from the disk.',
      )
    // Another node has it; the copy here is replaced meanwhile. One that has not come yet is no damage.
    const renewed = (await copies.isHere(id)) ? this.#o.repair(file) : copies.renew(id)
    renewed.catch(() => {})
    yield* copies.read(id, at, end)
  }

  #sha256(id: string, size: number): Promise<string | null> {
    const known = this.#sums.get(id)
    if (known !== undefined) return known
    const sum = this.#o.store.ask('sha256', { id, size })
    this.#sums.set(id, sum)
    const forget = () => this.#sums.delete(id)
    // A file that is missing may come back.
    sum.then((found) => found === null && forget(), forget)
    return sum
  }
}

export const quarantined = (reason?: string) =>
  new HoldfastError(
    'forbidden',
    `This file may contain malware and is quarantined until it has been reviewed${reason === undefined ? '' : `: ${reason}`}.`,
  )
