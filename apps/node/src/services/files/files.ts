/**
 * Files that people send. 1 One is uploaded, and the log learns of it (file-uploads.ts) · 2 a message carries it (state/apply/files.ts) ·
 * 3 who may read such a message may read the file (readable-files.ts) · 4 when no message carries it any more, its content goes.
 */

import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Caller } from '@holdfast/api/contract/calls'
import type { FilesApi, FilesQuery } from '@holdfast/api/contract/files'
import type { Config } from '../../config/config.ts'
import type { Authority } from '../../data/authority.ts'
import type { Listeners } from '../../data/changes.ts'
import type { Part } from '../../data/part.ts'
import { Job } from '../../platform/jobs/job.ts'
import { newId } from '../../platform/random.ts'
import { recoveryRecipient } from '../../state/apply/backup.ts'
import { unusedMs } from '../../state/apply/files.ts'
import { undeliveredFilesSql } from '../../state/apply/undelivered.ts'
import { callerActor, systemActor } from '../../state/commands.ts'
import { facilitySettings } from '../../state/facility-settings.ts'
import { demandDevice } from '../identity/auth/device-policy.ts'
import { Fetches } from './fetches.ts'
import { ReadableFiles } from './readable-files.ts'
import type { FileCopies } from './replication/file-copies.ts'
import { Scanner } from './scan/scanner.ts'
import { listFiles } from './sent-files.ts'
import { CoreEndpoint } from './site/core-endpoint.ts'
import { FileKeys } from './store/file-keys.ts'
import { hasFiles } from './store/file-log.ts'
import { FileStore } from './store/file-store.ts'
import { Leftovers } from './store/leftovers.ts'
import { Scrub, type ScrubbedFile } from './store/scrub.ts'
import { incomingEnding } from './store/store-protocol.ts'
import { StoredFiles } from './stored-files.ts'
import { FileUploads } from './upload/file-uploads.ts'
import { UploadRecords } from './upload/upload-records.ts'
import { type Uploads, workerUploads } from './upload/worker-uploads.ts'

const sweepEveryMs = 10 * 60_000
const sealEveryMs = 60_000
/** Files that one command forgets. */
const forgetFiles = 500

export interface FilesOptions {
  core: Authority
  config: Pick<Config, 'clamdSocket' | 'services'>
  /** Whether this node does what one node does for all. */
  leads: () => boolean
}

export class Files implements Part, FilesApi {
  readonly name = 'files'
  readonly service = 'files'
  readonly api: { files: FilesApi; storedFiles: StoredFiles }
  readonly committed: Listeners = {
    files: (all) => {
      const removed = all.flatMap((each) => each.removed)
      if (removed.length > 0) {
        this.#fetches.forget(removed)
        // The thread logs why it could not, and a later sweep finds what is left.
        this.store.ask('remove', { ids: removed }).catch(() => {})
      }
      this.copies?.added(all.flatMap((each) => each.added))
      // A change without files is one of the key.
      if (all.some(({ added, removed }) => added.length + removed.length === 0)) this.keys.renewed()
      void this.keys.rewrap()
    },
    // The recovery key is one.
    setting: () => void this.keys.rewrap(),
  }
  /** Null on a single node. */
  copies: FileCopies | null = null
  readonly store: FileStore
  readonly keys: FileKeys
  /** Where whole files lie. */
  readonly folder: string
  readonly uploads: FileUploads
  /** Like `uploads`, but also usable while a worker process runs this service. */
  readonly nodeUploads: Uploads
  readonly readable: ReadableFiles
  readonly forEdges: CoreEndpoint
  readonly #o: FilesOptions
  readonly #logFolder: string
  readonly #records: UploadRecords
  readonly #scrub: Scrub
  readonly #fetches: Fetches
  readonly #scanner: Scanner
  readonly #leftovers = new Leftovers(unusedMs)
  readonly #repairs = new Map<string, Promise<boolean>>()
  readonly #cleanup = new Job({
    name: 'file-cleanup',
    everyMs: sweepEveryMs,
    stalledAfterMs: sweepEveryMs,
    run: () => this.sweep(),
  })
  readonly #sealing = new Job({
    name: 'file-key',
    everyMs: sealEveryMs,
    leaderOnly: true,
    runsAtStart: true,
    run: () => this.keys.sealStored(),
  })
  readonly jobs: readonly Job[]

  constructor(options: FilesOptions) {
    this.#o = options
    const { core } = options
    const { folder, logger, values, clock, alerts } = core
    this.folder = join(folder.path, 'files')
    this.#records = new UploadRecords(join(folder.path, 'uploads'))
    this.#logFolder = join(folder.path, 'file-log')
    const data = {
      databaseFile: folder.clusterFile,
      keyHolder: { kind: 'core', dataFolder: folder.path } as const,
      folder: this.folder,
      uploadFolder: this.#records.folder,
      logFolder: this.#logFolder,
    }
    this.store = new FileStore(data, logger)
    this.keys = new FileKeys({
      core,
      store: this.store,
      recoveryRecipient: () => recoveryRecipient(core.directory),
    })
    this.#fetches = new Fetches(folder.nodeDb, () => clock.now())
    this.#scanner = new Scanner({
      alerts,
      clock,
      logger,
      values,
      socketPath: options.config.clamdSocket,
      uncheckedFiles: () => facilitySettings(core.directory).uncheckedFiles,
    })
    const [store, keys, records] = [this.store, this.keys, this.#records]
    this.readable = new ReadableFiles({
      core,
      store,
      fetches: this.#fetches,
      copies: () => this.copies,
      repair: (file) => this.#repair(file),
    })
    this.uploads = new FileUploads({
      core,
      store,
      keys,
      records,
      row: (id) => this.readable.row(id),
      register: async ({ id, size, name, type, preview }, digest, caller) => {
        const held = await this.reasonToHold(id, size)
        await core.proposer.propose('file.add', callerActor(caller), {
          ...{ id, size, digest, name, type },
          ...(preview !== undefined && { preview }),
          ...(held !== null && { held }),
        })
      },
    })
    const runsHere = options.config.services.includes('files')
    this.nodeUploads = runsHere ? this.uploads : workerUploads(folder.path)
    this.forEdges = new CoreEndpoint({
      core,
      readable: runsHere ? this.readable : null,
      uploads: this.nodeUploads,
      fetches: this.#fetches,
    })
    const storedFiles = new StoredFiles({
      core,
      store,
      folder: this.folder,
      fetches: this.#fetches,
      uploads: () => records.all(),
      check: () => this.#scrub.report,
      scanner: () => this.#scanner.state(),
      askNodes: async (call, payload) => (await this.copies?.ask(call, payload)) ?? [],
    })
    this.api = { files: this, storedFiles }
    const row = 'SELECT id, size, lower(hex(digest)) AS digest, name FROM file'
    const next = core.db.prepare(`${row} WHERE id > ? ORDER BY id LIMIT 1`)
    const find = core.db.prepare(`${row} WHERE id = ?`)
    this.#scrub = new Scrub({
      values,
      clock,
      alerts,
      logger,
      next: (after) => next.get(after) as ScrubbedFile | undefined,
      find: (id) => find.get(id) as ScrubbedFile | undefined,
      changeOf: (id) =>
        stat(join(this.folder, id)).then(
          ({ ctimeMs }) => ctimeMs,
          () => null,
        ),
      isSound: async ({ id, size, digest }) => (await store.ask('check', { id, size, digest })) === 'sound',
      repair: (file) => this.#repair(file),
    })
    this.jobs = [this.#cleanup, this.#sealing, ...this.#scrub.jobs, ...this.#scanner.jobs]
  }

  async start(): Promise<void> {
    await this.#records.load()
    // Its thread puts back the files that a power cut took.
    if (this.#records.all().length > 0 || hasFiles(this.#logFolder)) this.#cleanup.wake()
    this.#scrub.start()
    void this.keys.rewrap()
    this.#scanner.start()
  }

  async stop(): Promise<void> {
    this.keys.stop()
    this.#fetches.write()
    await this.store.stop()
  }

  async list(query: FilesQuery, caller: Caller) {
    return listFiles(this.#o.core, query, caller)
  }

  async remove({ id }: { id: string }, caller: Caller): Promise<void> {
    demandDevice(this.#o.core.directory, caller)
    if (this.uploads.isUnfinished(id, caller)) return this.uploads.cancel(id, caller)
    await this.#o.core.proposer.propose('file.remove', callerActor(caller), { id, entry: newId('e') })
  }

  /** Why the malware scanner quarantines a file that is stored here; null: it does not. */
  reasonToHold(id: string, size: number): Promise<string | null> {
    return this.#scanner.reasonToHold(() => this.readable.readHere(id, size))
  }

  async renewKey(caller: Caller): Promise<void> {
    demandDevice(this.#o.core.directory, caller)
    await this.#o.core.proposer.propose('file.renew-key', callerActor(caller), await this.keys.create())
  }

  /** Gives up uploads that nobody continues, content that no row knows, and files that were never sent. */
  async sweep(): Promise<void> {
    const { clock, db, proposer } = this.#o.core
    await this.uploads.sweep()
    const { files, uploads } = await this.store.ask('list', null)
    const unknown = [...files, ...uploads].filter((id) => !this.readable.row(id) && !this.#records.get(id))
    await this.store.ask('remove', { ids: this.#leftovers.due(unknown) })
    // Not awaited: copying the files that backups link to can take hours.
    void this.keys.retry()
    if (!this.#o.leads()) return
    const unused = db
      .prepare(`SELECT id FROM file WHERE at <= ? AND id NOT IN (SELECT fileId FROM file_use)
         AND id NOT IN (${undeliveredFilesSql}) LIMIT ?`)
      .pluck()
      .all(clock.now() - unusedMs, forgetFiles) as string[]
    if (unused.length > 0) await proposer.propose('file.forget', systemActor, { ids: unused })
  }

  /** Where a file grows that comes from another node. */
  incoming(id: string): string {
    return join(this.#records.folder, id + incomingEnding)
  }

  /** Replaces a damaged file by that of another node, once for all who find it so. @returns whether it is sound now */
  #repair({ id }: { id: string }): Promise<boolean> {
    const { folder, proposer } = this.#o.core
    const repair = async () => {
      if (!(await this.copies?.renew(id))) return false
      await proposer.propose('file.repaired', systemActor, { id, node: folder.identity.nodeName })
      return true
    }
    const running = this.#repairs.get(id) ?? repair().finally(() => this.#repairs.delete(id))
    this.#repairs.set(id, running)
    return running
  }
}
