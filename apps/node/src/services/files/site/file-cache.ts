/** An edge node's encrypted copies of files, within a size limit. The least recently used file is evicted first, a queued file never. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { seal } from '../../../trust/sealed.ts'
import { newKey } from '../store/file-keys.ts'
import { FileStore } from '../store/file-store.ts'
import { cacheSealingKey, type KeyPair, placeOf } from '../store/stored-keys.ts'
import { partBytes } from '../upload/parts.ts'
import { demandRoom } from '../upload/room.ts'
import { UploadRecords } from '../upload/upload-records.ts'
import { type CachedFile, CacheIndex } from './cache-index.ts'

/** One file may take this fraction of the cache, so that a single download cannot flush it. */
const largestFraction = 1 / 4
/** A partial copy is dropped after this long without data. */
const idleCopyMs = 3600_000
/** Partial copies at a time. */
const maxCopies = 200

/** A file that is copied while it crosses the link. Partial copies do not survive a restart. */
export interface Copy {
  file: CachedFile
  offset: number
  writtenAt: number
  /** Settles after its last write. */
  writing: Promise<void>
}

export interface FileCacheOptions {
  folder: string
  /** The node's own key in it encrypts the cache's key. */
  dataFolder: string
  maxBytes: number
  clock: Pick<Clock, 'now' | 'monotonic'>
  logger: Logger
}

export class FileCache {
  readonly index: CacheIndex
  readonly store: FileStore
  /** Unfinished uploads that began during an outage. */
  readonly records: UploadRecords
  readonly copies = new Map<string, Copy>()
  readonly maxBytes: number
  readonly #o: FileCacheOptions

  constructor(options: FileCacheOptions) {
    this.#o = options
    this.maxBytes = options.maxBytes
    const { folder, dataFolder, logger } = options
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const databaseFile = join(folder, 'index.db')
    this.index = new CacheIndex(databaseFile)
    this.records = new UploadRecords(join(folder, 'uploads'))
    const folders = { folder: join(folder, 'files'), logFolder: join(folder, 'file-log') }
    const keyHolder = { kind: 'edge', dataFolder } as const
    this.store = new FileStore(
      { databaseFile, keyHolder, uploadFolder: this.records.folder, ...folders },
      logger,
    )
  }

  get(id: string): CachedFile | undefined {
    return this.index.files.get(id)
  }

  async recipients(): Promise<string[]> {
    if (this.index.recipients().length === 0) this.index.addKey(this.#sealed(await newKey()))
    return this.index.recipients()
  }

  /** Do not call it during an update's trial: a rollback keeps the cache, and the previous release needs its key unencrypted. */
  sealStoredKey(): void {
    this.index.sealKeys((key) => this.#sealed(key))
  }

  #sealed({ secret, recipient }: KeyPair): KeyPair {
    return { secret: seal(cacheSealingKey(this.#o.dataFolder), secret, placeOf(recipient)), recipient }
  }

  /** The size of the largest file that could be copied by evicting only files last used before `usedAt`. */
  roomFor(usedAt: number): number {
    const kept = [...this.index.files.values()].filter((file) => !isEvictable(file, usedAt))
    if (kept.length >= limits.cachedFiles) return 0
    return Math.min(
      this.maxBytes * largestFraction,
      this.maxBytes - bytesOf(kept) - bytesOf(this.#incoming()),
    )
  }

  /** Evicts files last used before `usedAt` until `size` more bytes fit. If that is impossible it evicts nothing and returns false. */
  makeRoom(size: number, usedAt = Number.POSITIVE_INFINITY): boolean {
    const all = [...this.index.files.values(), ...this.#incoming()]
    let [excessBytes, excessFiles] = [
      bytesOf(all) + size - this.maxBytes,
      all.length + 1 - limits.cachedFiles,
    ]
    const fits = () => excessBytes <= 0 && excessFiles <= 0
    if (fits()) return true
    const evicted: string[] = []
    const candidates = [...this.index.files.values()].filter((file) => isEvictable(file, usedAt))
    for (const file of candidates.sort((a, b) => a.usedAt - b.usedAt)) {
      if (fits()) break
      evicted.push(file.id)
      excessBytes -= file.size
      excessFiles -= 1
    }
    // Size 0 trims the cache after its limit was lowered.
    if (fits() || size === 0) this.remove(evicted)
    return fits()
  }

  /** @returns null if the file is not to be cached */
  beginCopy(file: CachedFile): Copy | null {
    const { id, size, usedAt } = file
    const { folder, clock } = this.#o
    if (this.maxBytes === 0 || size > this.maxBytes * largestFraction) return null
    if (this.get(id) || this.copies.has(id) || this.copies.size >= maxCopies) return null
    if (!this.makeRoom(size, usedAt + 1)) return null
    const copy: Copy = { file, offset: 0, writtenAt: clock.monotonic(), writing: Promise.resolve() }
    this.copies.set(id, copy)
    void this.#inTurn(copy, async () => {
      demandRoom(folder, size)
      await this.store.ask('remove', { ids: [id] })
      if ((await this.store.ask('create', { id, recipients: await this.recipients() })) === 'full')
        this.drop(copy)
    })
    return copy
  }

  /** Stores the part of `bytes`, which begin at `from`, that continues the copy. Never rejects. */
  write(copy: Copy, from: number, bytes: Uint8Array): Promise<void> {
    const { id, size } = copy.file
    return this.#inTurn(copy, async () => {
      if (from > copy.offset || from + bytes.length < copy.offset) return
      // Copied, because the thread would otherwise receive the whole buffer behind a view.
      const rest = new Uint8Array(bytes.subarray(copy.offset - from, size - from))
      const appended = await this.store.ask('append', { id, size, from: copy.offset, bytes: rest }, rest)
      if ('refused' in appended) return this.drop(copy)
      copy.offset = appended.offset
      copy.writtenAt = this.#o.clock.monotonic()
    })
  }

  /** Adds the copy to the cache if it is complete. Never rejects. */
  commit(copy: Copy): Promise<void> {
    const { id, size } = copy.file
    return this.#inTurn(copy, async () => {
      if (copy.offset < size) return
      const digest = await this.store.ask('finish', { id, size, recipients: this.index.recipients() })
      if (this.copies.get(id) !== copy) return
      this.index.add({ ...copy.file, digest: copy.file.digest || digest })
      this.copies.delete(id)
    })
  }

  drop(copy: Copy): void {
    if (this.copies.get(copy.file.id) === copy) this.remove([copy.file.id])
  }

  /** @throws HoldfastError if the content is damaged */
  async *read({ id, size }: CachedFile, start: number, end: number): AsyncGenerator<Uint8Array> {
    for (let at = start; at < end; at += partBytes) {
      const bytes = await this.store.ask('read', { id, size, start: at, end: Math.min(end, at + partBytes) })
      if (bytes === null) {
        this.remove([id])
        throw new HoldfastError('not-found', "This site's copy of the file is damaged or was evicted.")
      }
      yield bytes
    }
  }

  remove(ids: readonly string[]): void {
    if (ids.length === 0) return
    for (const id of ids) {
      this.index.remove(id)
      this.copies.delete(id)
    }
    // The thread logs a failure, and the next start removes what is left.
    this.store.ask('remove', { ids: [...ids] }).catch(() => {})
  }

  dropIdleCopies(): void {
    const idleSince = this.#o.clock.monotonic() - idleCopyMs
    for (const copy of this.copies.values()) if (copy.writtenAt < idleSince) this.drop(copy)
  }

  /** Makes the index and the disk agree after a crash. */
  async recover(): Promise<void> {
    await this.records.load()
    // Without a key nothing was ever stored, and the thread need not start.
    if (this.index.recipients().length === 0) return
    const { files, uploads } = await this.store.ask('list', null)
    const onDisk = new Set(files)
    this.remove([...files, ...uploads].filter((id) => !this.get(id) && !this.records.get(id)))
    this.remove([...this.index.files.keys()].filter((id) => !onDisk.has(id)))
    this.makeRoom(0)
  }

  #incoming(): { size: number }[] {
    return [...this.records.all(), ...[...this.copies.values()].map(({ file }) => file)]
  }

  #inTurn(copy: Copy, work: () => Promise<void>): Promise<void> {
    copy.writing = copy.writing
      .then(() => (this.copies.get(copy.file.id) === copy ? work() : undefined))
      .catch((error: unknown) => {
        this.#o.logger.debug({ err: error, file: copy.file.id }, 'a file was not cached')
        this.drop(copy)
      })
    return copy.writing
  }
}

const isEvictable = (file: CachedFile, usedAt: number): boolean =>
  file.state !== 'queued' && file.usedAt < usedAt

const bytesOf = (files: readonly { size: number }[]): number => files.reduce((sum, { size }) => sum + size, 0)
