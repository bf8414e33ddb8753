/** The imports whose uploads this node holds, and the one job that it runs at a time. */

import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  type ImportCreate,
  type ImportReportQuery,
  type ImportStart,
  type ImportView,
  importLimits,
  isImportRunning,
} from '@holdfast/api/contract/imports'
import type { Authority } from '../../../data/authority.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { newId } from '../../../platform/random.ts'
import { type Actor, systemActor } from '../../../state/commands.ts'
import { demandRoom } from '../../files/upload/room.ts'
import { type JobOptions, runImport } from './import-job.ts'
import { ImportFolder } from './import-record.ts'
import { readReport } from './import-report.ts'

const sweepEveryMs = 10 * 60_000
const hourMs = 3600_000

export type NodeImportsOptions = Omit<JobOptions, 'demandRoom'> & Pick<Authority, 'folder' | 'logger'>

export class NodeImports {
  readonly #o: NodeImportsOptions
  readonly #path: string
  readonly #folders = new Map<string, ImportFolder>()
  #job: { folder: ImportFolder; stop: AbortController; ended: Promise<void> } | null = null
  /** Calls that change a record run one after another. */
  #queue: Promise<unknown> = Promise.resolve()
  readonly jobs = [
    new Job({ name: 'import-cleanup', everyMs: sweepEveryMs, run: () => this.#inTurn(() => this.#sweep()) }),
  ]

  constructor(options: NodeImportsOptions) {
    this.#o = options
    this.#path = join(options.folder.path, 'imports')
  }

  async load(): Promise<void> {
    for (const name of await readdir(this.#path).catch(() => [])) {
      const folder = await ImportFolder.load(join(this.#path, name))
      if (folder === null) await rm(join(this.#path, name), { recursive: true, force: true })
      else this.#folders.set(folder.record.view.id, folder)
    }
    const interrupted = [...this.#folders.values()].find(({ record }) => isImportRunning(record.view.state))
    if (interrupted !== undefined) this.#launch(interrupted)
  }

  /** The record stays as it is, so the next start resumes the job. */
  async stop(): Promise<void> {
    this.#job?.stop.abort()
    await this.#job?.ended
  }

  list(): ImportView[] {
    return [...this.#folders.values()].map((folder) => this.#view(folder))
  }

  status(id: string): ImportView {
    return this.#view(this.#find(id))
  }

  report(query: ImportReportQuery) {
    return readReport(this.#find(query.id).reportFile, query)
  }

  /** The import that holds all or part of this file. */
  holding({ fingerprint, size }: ImportCreate): ImportView | null {
    const folder = [...this.#folders.values()].find(
      ({ record }) =>
        record.fingerprint === fingerprint && record.view.size === size && record.view.hasUpload,
    )
    return folder === undefined ? null : this.#view(folder)
  }

  create(input: ImportCreate, actor: Actor): Promise<ImportView> {
    return this.#inTurn(async () => {
      const { format, fileName, size, fingerprint } = input
      const held = this.holding(input)
      if (held !== null) return held
      await this.#sweep()
      if (this.#folders.size >= importLimits.records)
        throw new HoldfastError(
          'too-many',
          `This node holds ${importLimits.records} unfinished imports. Cancel one first.`,
        )
      this.#demandRoom(size)
      const [name, now] = [newId('i'), this.#o.clock.now()]
      const id = `${this.#o.folder.identity.nodeId}.${name}`
      const folder = new ImportFolder(join(this.#path, name), {
        ...{ fingerprint, actor, baseline: null, usedAt: now },
        view: {
          ...{ id, format, fileName, size, uploadedBytes: 0, hasUpload: true, state: 'uploading' },
          ...{ dryRun: false, matchPeople: false, source: '', by: actor.name, createdAt: now },
          ...emptyResult(),
        },
      })
      await folder.save()
      this.#folders.set(id, folder)
      return this.#view(folder)
    })
  }

  /** A part that has already arrived is ignored. @returns the bytes received so far */
  append(id: string, offset: number, bytes: Uint8Array): Promise<{ bytes: number }> {
    return this.#inTurn(async () => {
      const folder = this.#withUpload(id)
      this.#demandRoom(0)
      folder.record.usedAt = this.#o.clock.now()
      await folder.append(offset, bytes)
      return { bytes: folder.record.view.uploadedBytes }
    })
  }

  start({ id, dryRun, matchPeople, source }: ImportStart, actor: Actor): Promise<ImportView> {
    return this.#inTurn(async () => {
      const folder = this.#withUpload(id)
      const { view } = folder.record
      if (view.state === 'uploading')
        throw new HoldfastError(
          'conflict',
          `The upload is incomplete: ${view.uploadedBytes} of ${view.size} bytes. Send the file again to continue it.`,
        )
      // A job that has shown its result may still be cleaning up.
      if (this.#job !== null && isImportRunning(this.#job.folder.record.view.state))
        throw alreadyRunning(this.#view(this.#job.folder))
      await this.#job?.ended
      const started = { id, fileName: view.fileName, bytes: view.size, matchPeople, source }
      if (!dryRun) await this.#o.proposer.propose('import.start', actor, started)
      const before = { ...view }
      folder.record.actor = actor
      Object.assign(view, { dryRun, matchPeople, source, by: actor.name, state: 'reading' })
      await folder.save().catch((error: unknown) => {
        Object.assign(view, before)
        throw error
      })
      this.#launch(folder)
      return this.#view(folder)
    })
  }

  cancel(id: string, actor: Actor): Promise<ImportView> {
    return this.#inTurn(async () => {
      const folder = this.#find(id)
      if (this.#job?.folder === folder) {
        this.#job.stop.abort()
        await this.#job.ended
      }
      const { view, baseline } = folder.record
      if (view.state === 'done') throw new HoldfastError('conflict', 'The import has already finished.')
      if (view.state === 'cancelled') return this.#view(folder)
      const wasStarted = baseline !== null || (isImportRunning(view.state) && !view.dryRun)
      if (wasStarted) await this.#audit(view, 'cancelled', actor)
      await this.#end(folder, 'cancelled', false)
      return this.#view(folder)
    })
  }

  #launch(folder: ImportFolder): void {
    const stop = new AbortController()
    Object.assign(folder.record.view, { state: 'reading', ...emptyResult() })
    const ended = this.#run(folder, stop.signal)
      .catch((err) => this.#o.logger.error({ err }, 'the result of an import could not be saved'))
      .finally(() => {
        this.#job = null
      })
    this.#job = { folder, stop, ended }
  }

  async #run(folder: ImportFolder, signal: AbortSignal): Promise<void> {
    const { view, actor } = folder.record
    let isBadFile = false
    try {
      await rm(folder.reportFile, { force: true })
      await runImport({ ...this.#o, demandRoom: (bytes) => this.#demandRoom(bytes) }, folder, signal)
    } catch (error) {
      if (signal.aborted) return
      const isExpected = error instanceof HoldfastError
      this.#o.logger[isExpected ? 'warn' : 'error']({ err: error, import: view.id }, 'an import failed')
      view.error = isExpected
        ? error.message
        : `The import failed: ${error instanceof Error ? error.message : error}. Start it again to resume.`
      isBadFile = isExpected && error.code === 'bad-request' && view.state === 'reading'
    }
    const state = view.error === null ? 'done' : 'failed'
    if (!view.dryRun) await this.#audit(view, state, state === 'done' ? actor : systemActor)
    if (state === 'failed') await this.#end(folder, state, !isBadFile)
    else await this.#end(folder, view.dryRun ? 'planned' : state, view.dryRun)
  }

  async #end(folder: ImportFolder, state: ImportView['state'], keepsUpload: boolean): Promise<void> {
    const now = this.#o.clock.now()
    folder.record.usedAt = now
    Object.assign(folder.record.view, { state, progress: null, finishedAt: now, hasUpload: keepsUpload })
    try {
      await folder.save()
    } finally {
      if (!keepsUpload) await folder.deleteUpload()
    }
  }

  /** The cause of a failure, such as a lost quorum, may also prevent its audit event. */
  async #audit(view: ImportFolder['record']['view'], state: 'done' | 'failed' | 'cancelled', actor: Actor) {
    const { id, fileName, counts, reportCounts } = view
    await this.#o.proposer
      .propose('import.end', actor, { id, fileName, state, counts, skipped: reportCounts.skipped })
      .catch((err) => this.#o.logger.warn({ err, import: id }, 'the end of an import could not be audited'))
  }

  /** Deletes unused uploads, and makes room for one more record. */
  async #sweep(): Promise<void> {
    const idleSince = this.#o.clock.now() - importLimits.uploadHours * hourMs
    const oldestFirst = [...this.#folders.values()].sort((a, b) => a.record.usedAt - b.record.usedAt)
    for (const folder of oldestFirst.filter((each) => each !== this.#job?.folder)) {
      const { view, usedAt } = folder.record
      if (view.hasUpload && usedAt < idleSince) {
        const isUnused = view.state === 'uploading' || view.state === 'uploaded'
        if (isUnused) view.state = 'cancelled'
        await folder.deleteUpload()
        await folder.save()
      }
      if (view.hasUpload || this.#folders.size < importLimits.records) continue
      this.#folders.delete(view.id)
      await folder.delete()
    }
  }

  #demandRoom(bytes: number): void {
    try {
      demandRoom(this.#o.folder.path, bytes)
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      throw new HoldfastError(
        'disk-full',
        `The node ${this.#o.folder.identity.nodeName} does not have enough free disk space for the import. Add space, then start the import again to resume it.`,
      )
    }
  }

  #find(id: string): ImportFolder {
    const folder = this.#folders.get(id)
    if (folder === undefined) throw noSuchImport()
    return folder
  }

  #withUpload(id: string): ImportFolder {
    const folder = this.#find(id)
    if (folder.record.view.hasUpload) return folder
    throw uploadDeleted()
  }

  #view({ record: { view } }: ImportFolder): ImportView {
    const progress =
      view.state === 'uploading' ? { done: view.uploadedBytes, total: view.size } : view.progress
    return structuredClone({ ...view, progress, node: this.#o.folder.identity.nodeName })
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(work)
    this.#queue = result.catch(() => {})
    return result
  }
}

const emptyResult = () => ({
  finishedAt: null,
  progress: null,
  counts: null,
  messages: undefined,
  reportCounts: { skipped: 0, changed: 0 },
  warnings: [],
  error: null,
})

export const noSuchImport = (): HoldfastError => new HoldfastError('not-found', 'There is no such import.')

export const uploadDeleted = (): HoldfastError =>
  new HoldfastError('conflict', 'The upload of this import was deleted. Upload the file again.')

export const alreadyRunning = ({ fileName, node }: ImportView): HoldfastError =>
  new HoldfastError(
    'conflict',
    `The import of ${fileName} is running on ${node}. Wait until it ends, or cancel it.`,
  )
