/** Files at an edge node: the cache, who may read from it, and its upkeep. See ../DESIGN.md. */

import { join } from 'node:path'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Config } from '../../../config/config.ts'
import type { Authority } from '../../../data/authority.ts'
import type { Listeners } from '../../../data/changes.ts'
import type { Part } from '../../../data/part.ts'
import type { EdgeLog } from '../../../edge/edge-log.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { unusedMs } from '../../../state/apply/files.ts'
import { demandShownDevice } from '../../identity/auth/device-policy.ts'
import { Fetches } from '../fetches.ts'
import { quarantined, type ReadableFile } from '../readable-files.ts'
import type { CachedFile } from './cache-index.ts'
import { CoreClient } from './core-client.ts'
import { FileCache } from './file-cache.ts'
import { QueuedFiles } from './queued-files.ts'
import { ReplicaFiles } from './replica-files.ts'
import { SiteUploads } from './site-uploads.ts'

const tickMs = 2000
/** At this interval, upkeep runs even if nothing has changed. */
const upkeepMs = 60_000
/** Longer than an update's trial. */
const sealAfterMs = 15 * 60_000

export class SiteFiles implements Part {
  readonly name = 'site-files'
  readonly cache: FileCache
  readonly queue: QueuedFiles
  readonly uploads: SiteUploads
  readonly readable = { find: (id: string, caller: Caller) => this.#find(id, caller) }
  readonly committed: Listeners = {
    pending: (entries) => {
      for (const entry of entries) this.queue.queued(entry)
    },
    stored: (all) => {
      for (const { entry } of all) this.queue.answered(entry)
    },
    refused: (all) => {
      for (const { entry } of all) this.queue.answered(entry)
    },
    entries: (all) => {
      this.#isSweepDue = true
      if (!all.some(({ text }) => text.includes('"files":'))) return
      this.#isPrefetchDue = true
      // At once: the message may be deleted again before the next sweep.
      this.#markSent()
    },
    messages: () => {
      this.#isSweepDue = true
    },
    channel: () => {
      this.#isSweepDue = true
    },
  }
  readonly #core: Authority
  readonly #log: EdgeLog
  readonly #replica: ReplicaFiles
  readonly #client: CoreClient
  readonly #fetches: Fetches
  /** Files that could not be prefetched on this link. */
  readonly #unavailable = new Set<string>()
  readonly jobs = [
    new Job({ name: 'file-cache', everyMs: tickMs, runsAtStart: true, run: () => this.#tick() }),
    new Job({ name: 'file-cleanup', everyMs: upkeepMs, run: () => this.#upkeep() }),
    new Job({ name: 'file-key', everyMs: sealAfterMs, run: () => this.cache.sealStoredKey() }),
    new Job({
      name: 'file-prefetch',
      everyMs: tickMs,
      runsAtStart: true,
      stalledAfterMs: Infinity,
      run: (signal) => this.#sync(signal),
    }),
  ]
  #hasStarted = false
  #isSweepDue = true
  #isPrefetchDue = true

  constructor({ core, config }: { core: Authority; config: Pick<Config, 'fileCacheMb'> }, log: EdgeLog) {
    this.#core = core
    this.#log = log
    const { folder, clock, logger } = core
    const maxBytes = config.fileCacheMb * 1024 ** 2
    this.cache = new FileCache({
      folder: join(folder.path, 'file-cache'),
      dataFolder: folder.path,
      maxBytes,
      clock,
      logger,
    })
    this.#replica = new ReplicaFiles(core)
    this.#client = new CoreClient(core, log, this.cache)
    this.#fetches = new Fetches(folder.nodeDb, () => clock.now())
    this.uploads = new SiteUploads(core, this.cache)
    this.queue = new QueuedFiles({
      core,
      log,
      cache: this.cache,
      replica: this.#replica,
      client: this.#client,
    })
  }

  get isLinkUp(): boolean {
    return this.#log.state.isLive
  }

  async start(): Promise<void> {
    await this.cache.recover()
    if (this.cache.index.files.size > 0)
      for (const entry of await this.#log.pending(Number.MAX_SAFE_INTEGER)) this.queue.queued(entry)
    this.#hasStarted = true
  }

  async stop(): Promise<void> {
    await this.cache.store.stop()
    this.#fetches.write()
    // After a failed start the queue is unknown, so its files would look unused.
    try {
      if (this.#hasStarted) this.#sweep()
    } catch (error) {
      this.#core.logger.warn({ err: error }, 'the file cache could not be cleaned up at shutdown')
    }
    this.cache.index.close()
  }

  linkChanged(): void {
    this.queue.linkChanged()
    this.#unavailable.clear()
    this.#isPrefetchDue = true
  }

  /** Whether this node answers a download. While the link is up, the core answers whatever the replica cannot decide or record. */
  serves(id: string, caller: Caller): boolean {
    const file = this.cache.get(id)
    if (!this.isLinkUp || file?.state === 'queued') return true
    if (file === undefined) return false
    return this.#replica.has(id) && this.#mayRead(file, caller)
  }

  /** How a downloaded file would be cached; null: no replicated message carries it, so nobody could be allowed to read it. */
  describe(id: string, usedAt = this.#core.clock.now()): Omit<CachedFile, 'size' | 'digest'> | null {
    const view = this.#replica.view(id)
    if (view === undefined) return null
    // Messages do not name the type of a preview. Browsers detect the format of an image themselves.
    const type = view.id === id ? view.type : 'image/jpeg'
    return { id, name: view.name, type, preview: null, personId: '', state: 'sent', usedAt }
  }

  #mayRead({ id, personId, state }: CachedFile, caller: Caller): boolean {
    const person = this.#core.directory.people.get(caller.personId)
    if (person === undefined) return false
    if (this.#replica.isReadable(id, person)) return true
    if (state === 'sent' && !this.#replica.has(id)) return false
    return this.queue.isReadable(id, person) || (state !== 'sent' && personId === person.id)
  }

  #demandReadable(id: string, caller: Caller): CachedFile {
    demandShownDevice(this.#core.directory, caller)
    const file = this.cache.get(id)
    // The same answer in both cases, so that it does not reveal which files exist.
    if (file === undefined || !this.#mayRead(file, caller))
      throw new HoldfastError(
        'busy',
        'The link to the core is down, and this site has no copy of the file that you may read. Try again when the link is restored.',
        { retryAfterMs: 5000 },
      )
    const view = this.#replica.view(id)
    if (view?.id === id && view.held) throw quarantined()
    return file
  }

  #find(id: string, caller: Caller): ReadableFile {
    const file = this.#demandReadable(id, caller)
    const { size, name, type, digest } = file
    this.cache.index.update(file, { usedAt: this.#core.clock.now() })
    return {
      ...{ id, size, name, type, digest },
      read: (start, end) => this.#read(file, caller, start, end),
      sha256: () => this.cache.store.ask('sha256', { id, size }),
    }
  }

  async *#read(file: CachedFile, caller: Caller, start: number, end: number): AsyncGenerator<Uint8Array> {
    // As on the core, previews are not recorded.
    if (this.#replica.view(file.id)?.preview !== file.id) this.#fetches.note(file.id, caller.personId)
    for await (const bytes of this.cache.read(file, start, end)) {
      this.#demandReadable(file.id, caller)
      yield bytes
    }
  }

  #tick(): void {
    // A retry may be due, or a channel may have waited long enough.
    if (this.isLinkUp && this.queue.isBusy) void this.#log.replay()
    if (this.#isSweepDue) this.#sweep()
  }

  async #upkeep(): Promise<void> {
    this.#isSweepDue = true
    this.#isPrefetchDue = true
    await this.uploads.sweep()
  }

  #markSent(): void {
    const { index } = this.cache
    for (const file of index.files.values())
      if (file.state !== 'sent' && this.#replica.has(file.id)) index.update(file, { state: 'sent' })
  }

  /** Removes files that were deleted, have expired, or were never sent. */
  #sweep(): void {
    const { clock } = this.#core
    this.#markSent()
    const carried = this.queue.carried()
    const isGone = ({ id, state, usedAt }: CachedFile) =>
      state === 'sent' ? !this.#replica.has(id) : !carried.has(id) && usedAt < clock.now() - unusedMs
    this.cache.remove([...this.cache.index.files.values()].filter(isGone).map(({ id }) => id))
    this.cache.dropIdleCopies()
    this.cache.index.save()
    this.#isSweepDue = false
  }

  async #sync(signal: AbortSignal): Promise<void> {
    if (!this.isLinkUp || this.queue.isBusy) return
    await this.#client.report(this.#fetches)
    if (this.#isPrefetchDue && this.cache.maxBytes > 0) await this.#prefetch(signal)
  }

  /** A prefetched file counts as last used when it was sent, and evicts only older files, so no file is fetched again and again. */
  async #prefetch(signal: AbortSignal): Promise<void> {
    const { cache } = this
    this.#isPrefetchDue = false
    for (const { id, preview, size, at } of this.#replica.recent(
      this.#core.clock.now() - limits.prefetchAgeMs,
    ))
      for (const each of preview === undefined ? [id] : [preview, id]) {
        if (cache.get(each) || cache.copies.has(each) || this.#unavailable.has(each)) continue
        if (each === id && size > limits.prefetchFileBytes) continue
        if (signal.aborted || this.queue.isBusy) return
        const [file, room] = [this.describe(each, at), cache.roomFor(at)]
        if (file === null || room <= 0 || (each === id && size > room)) continue
        const refusal = await this.#client.get(file, room)
        if (refusal?.isFinal === false) return
        if (refusal !== null) this.#unavailable.add(each)
        await this.#client.report(this.#fetches)
      }
  }
}
