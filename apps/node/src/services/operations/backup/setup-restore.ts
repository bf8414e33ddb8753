/**
 * Restores a backup on a node that nobody has set up: the third way of a first set-up. The set-up code is what allows it.
 *
 * 1 the backup is uploaded into DATA/restore · 2 its head says what it is · 3 with the key a node is prepared beside this
 * one, in DATA/restore/work · 4 that becomes DATA/restored, which the next start puts into place (data/install-restored.ts).
 * A power cut before step 4 leaves the upload, and the key is asked for again.
 */
import { mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type {
  BackupFacts,
  RestoreApi,
  RestoreBegin,
  RestoreCode,
  RestoreProgress,
  RestoreTake,
  StickBackupView,
} from '@holdfast/api/contract/restore'
import { sizeText } from '@holdfast/api/contract/size-text'
import type { UploadReceiver, UploadSender } from '@holdfast/api/contract/upload-receiver'
import { restoredFolder, restoreFolder } from '../../../data/install-restored.ts'
import type { Part } from '../../../data/part.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import { runningSlot } from '../../../machine/release.ts'
import { requestStick, stickAnswer } from '../../../machine/stick-request.ts'
import { diskBounds, diskSpace } from '../../../platform/disk.ts'
import { syncFolder } from '../../../platform/files.ts'
import type { Logger } from '../../../platform/logger.ts'
import { bytesOf } from '../../../platform/partial-file.ts'
import { randomToken } from '../../../platform/random.ts'
import { UploadSlot } from '../../../platform/upload-slot.ts'
import type { SetupService } from '../../identity/auth/setup.ts'
import { contentOf } from './backup-files.ts'
import { BackupError, RestoreRefusedError } from './errors.ts'
import { type BackupHead, readHead } from './read-backup.ts'
import type { RecoveryKey } from './recovery-key.ts'

const uploadName = 'upload.hfbackup'
/** Uploaded bytes, and the content of the backup, which is larger; what it really needs is known with the key. */
const roomFactor = 2.5
const pollMs = 250
/** Sticks show within some seconds. */
const listPatienceMs = 25_000
const takePatienceMs = 6 * 3600_000

export interface SetupRestoreOptions {
  paths: AppliancePaths
  dataDir: string
  setup: Pick<SetupService, 'checkCode' | 'reserve'>
  /** Makes a node of a backup in an empty folder. */
  prepare: (
    request: { file: string; key: RecoveryKey; folder: string; allowUnsigned: boolean; isDrill: boolean },
    running: { signal: AbortSignal; say: (step: string) => void },
  ) => Promise<unknown>
  /** Stops this node and starts it again. */
  restart: (reason: string) => void
  logger: Logger
}

export class SetupRestore implements Part, RestoreApi {
  readonly name = 'restore'
  readonly api = { restore: this }
  readonly #o: SetupRestoreOptions
  readonly #upload: string
  readonly #abort = new AbortController()
  readonly #slot: UploadSlot
  #work: Promise<void> | null = null
  #progress: RestoreProgress = { step: null, failure: null, isDone: false }

  constructor(options: SetupRestoreOptions) {
    this.#o = options
    this.#upload = join(restoreFolder(options.dataDir), uploadName)
    this.#slot = new UploadSlot({
      file: this.#upload,
      what: 'backup',
      beforeChange: () => this.#demandIdle(),
    })
  }

  get #workFolder(): string {
    return join(restoreFolder(this.#o.dataDir), 'work')
  }

  start(): void {
    rmSync(this.#workFolder, { recursive: true, force: true })
  }

  async stop(): Promise<void> {
    this.#abort.abort()
    await this.#work
  }

  /** @throws HoldfastError `wrong-code`, `already-set-up`; `conflict` during a restore */
  receiver({ setupCode, origin }: UploadSender): UploadReceiver {
    this.#allow(setupCode, origin)
    const slot = this.#slot
    return {
      begin: async (size) => {
        await this.#checkRoom(size)
        return await slot.begin(size)
      },
      progress: (id) => slot.progress(id),
      append: (id, offset, bytes) => {
        // A request can outlast the set-up.
        this.#allow(setupCode, origin)
        return slot.append(id, offset, bytes)
      },
      cancel: (id) => slot.cancel(id),
    }
  }

  async sticks({ code }: RestoreCode, origin: Origin): Promise<StickBackupView[] | null> {
    this.#allow(code, origin)
    const { paths } = this.#o
    if (runningSlot(paths) === null) return null
    const id = randomToken(6)
    await requestStick(paths, { do: 'list', id })
    await this.#wait(() => stickAnswer(paths, 'list')?.id === id, listPatienceMs)
    return stickAnswer(paths, 'list')?.backups ?? []
  }

  async take({ code, device, file }: RestoreTake, origin: Origin): Promise<void> {
    this.#allow(code, origin)
    const { paths } = this.#o
    const id = randomToken(6)
    this.#progress = { step: 'copying the backup from the USB stick', failure: null, isDone: false }
    await requestStick(paths, { do: 'take', id, device, file })
    const answered = () => stickAnswer(paths, 'take')?.id === id
    void this.#wait(answered, takePatienceMs)
      .then(() => stickAnswer(paths, 'take')?.problem ?? null)
      .catch((error: Error) => error.message)
      .then((failure) => {
        this.#progress = { step: null, failure, isDone: false }
      })
  }

  /** What was uploaded; null: nothing. @throws HoldfastError `bad-request` when it is no whole backup */
  async look({ code }: RestoreCode, origin: Origin): Promise<BackupFacts | null> {
    this.#allow(code, origin)
    if (bytesOf(this.#upload) === 0) return null
    const head = await this.#head()
    const { facility, node, version, createdAt, index, recipient, signed } = head.about
    const files = contentOf(this.#upload, head)
    return {
      facility,
      nodeName: node.name,
      version,
      createdAt,
      index,
      recipient,
      signed,
      bytes: head.bytes,
      files,
    }
  }

  /** @throws HoldfastError `bad-request` when the key is not that of the backup */
  async begin(
    { code, key: typed, allowUnsigned = false, drill = false }: RestoreBegin,
    origin: Origin,
  ): Promise<void> {
    this.#allow(code, origin)
    const head = await this.#head()
    // Its library is for those who need it.
    const { parseRecoveryKey } = await import('./recovery-key.ts')
    const key = await parseRecoveryKey(typed).catch((error: unknown) => {
      throw this.#refusal(error)
    })
    if (key.recipient !== head.about.recipient)
      throw new HoldfastError(
        'wrong-key',
        `Wrong backup key: this backup was encrypted for the public key ${head.about.recipient}.`,
      )
    const reserved = this.#o.setup.reserve()
    this.#progress = { step: 'starting', failure: null, isDone: false }
    this.#work = this.#restore(key, { allowUnsigned, isDrill: drill })
      .catch((error: unknown) => {
        if (this.#abort.signal.aborted) return
        this.#o.logger.error({ err: error }, 'the backup could not be restored')
        this.#progress = { step: null, failure: this.#refusal(error).message, isDone: false }
        reserved[Symbol.dispose]()
      })
      .finally(() => {
        this.#work = null
      })
  }

  progress({ code }: RestoreCode, origin: Origin): RestoreProgress {
    this.#o.setup.checkCode({ code }, origin)
    return this.#progress
  }

  async #restore(key: RecoveryKey, choices: { allowUnsigned: boolean; isDrill: boolean }): Promise<void> {
    const { dataDir, prepare, restart, logger } = this.#o
    const folder = this.#workFolder
    rmSync(folder, { recursive: true, force: true })
    mkdirSync(folder, { mode: 0o700 })
    try {
      await prepare(
        { file: this.#upload, key, folder, ...choices },
        {
          signal: this.#abort.signal,
          say: (step) => {
            logger.info({ step }, 'restoring a backup')
            this.#progress = { step, failure: null, isDone: false }
          },
        },
      )
      await syncFolder(folder)
      this.#abort.signal.throwIfAborted()
    } catch (error) {
      rmSync(folder, { recursive: true, force: true })
      throw error
    }
    renameSync(folder, restoredFolder(dataDir))
    await syncFolder(dataDir)
    this.#progress = { step: null, failure: null, isDone: true }
    restart('a backup was restored')
  }

  /** Waits until root has answered. @throws HoldfastError `busy` */
  async #wait(answered: () => boolean, patienceMs: number): Promise<void> {
    for (let waitedMs = 0; waitedMs < patienceMs && !this.#abort.signal.aborted; waitedMs += pollMs) {
      if (answered()) return
      await sleep(pollMs)
    }
    throw new HoldfastError('busy', 'Reading the USB stick timed out. Plug it in again.')
  }

  #allow(code: string, origin: Origin): void {
    this.#o.setup.checkCode({ code }, origin)
    this.#demandIdle()
  }

  #demandIdle(): void {
    if (this.#work !== null || this.#progress.isDone)
      throw new HoldfastError('conflict', 'A restore is already in progress on this node.')
  }

  async #checkRoom(size: number): Promise<void> {
    const { freeBytes } = await diskSpace(this.#o.dataDir)
    const needed = size * roomFactor + diskBounds.fullBytes
    // The new upload replaces the previous one.
    if (freeBytes + bytesOf(this.#upload) >= needed) return
    throw new HoldfastError(
      'disk-full',
      `Restoring this backup needs about ${sizeText(needed)}, but this node's disk has only ${sizeText(freeBytes)} free. Use a larger disk.`,
    )
  }

  async #head(): Promise<BackupHead> {
    if (bytesOf(this.#upload) === 0) throw new HoldfastError('not-found', 'No backup has been uploaded yet.')
    return await readHead(this.#upload).catch((error: unknown) => {
      throw this.#refusal(error)
    })
  }

  /** In words about what the person sent, not about the file that it is here. */
  #refusal(error: unknown): HoldfastError {
    if (error instanceof HoldfastError) return error
    const { name, message } = error as Error
    const isKnown = [BackupError.name, RestoreRefusedError.name].includes(name)
    const text = message
      .replaceAll(uploadName, (_, at) => (at === 0 ? 'The backup' : 'the backup'))
      .replaceAll(this.#workFolder, 'The disk')
    return new HoldfastError(isKnown ? 'bad-request' : 'internal', text, { cause: error })
  }
}
