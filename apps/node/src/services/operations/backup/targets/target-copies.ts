/** Copies this node's newest backup to the backup target, and retries until it is there. */
import {
  type BackupTarget,
  type BackupTargetApi,
  type BackupTargetInput,
  type BackupTargetSetInput,
  type BackupTargetStatus,
  type BackupTargetTest,
  targetLocation,
} from '@holdfast/api/contract/backup-target'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { NodeValues } from '../../../../data/node-values.ts'
import type { Clock } from '../../../../platform/clock.ts'
import type { Logger } from '../../../../platform/logger.ts'
import { callerActor, systemActor } from '../../../../state/commands.ts'
import type { KeptBackups } from '../kept-backups.ts'
import { copyBackup } from './remote-folder.ts'
import type { TargetSettings } from './target-settings.ts'

/** The delay doubles after each failure. */
const retryMs = { first: 60_000, longest: 60 * 60_000 }
/** Row of node_setting: the target's version and the backup of the last finished copy. */
const copiedKey = 'backupCopied'
/** Row of node_setting: the backups that this node has tried to copy, the newest first. */
const historyKey = 'backupCopyHistory'
const maxHistory = 2000

interface TargetCopiesOptions {
  settings: TargetSettings
  kept: KeptBackups
  values: Pick<NodeValues, 'read' | 'note'>
  /** The backup that this node must copy; null: none. */
  newest: () => string | null
  keep: () => number
  onChange: () => void
  clock: Clock
  logger: Logger
}

export class TargetCopies implements BackupTargetApi {
  readonly #o: TargetCopiesOptions
  #running: { file: string; version: number; abort: AbortController; done: Promise<void> } | null = null
  #failure: (NonNullable<BackupTargetStatus['failure']> & { job: string; attempts: number }) | null = null
  #isStopped = false

  constructor(options: TargetCopiesOptions) {
    this.#o = options
  }

  status(): BackupTargetStatus {
    const { target, version } = this.#o.settings.stored()
    const failure = this.#failure
    return {
      target,
      version,
      nodes: this.#o.settings.otherNodes(),
      copying: this.#running?.file ?? null,
      failure: failure && { at: failure.at, message: failure.message, retryAt: failure.retryAt },
    }
  }

  /** The reason for the last failed copy; null after a successful one. */
  get problem(): string | null {
    return this.#failure?.message ?? null
  }

  test(target: BackupTargetInput): Promise<BackupTargetTest> {
    return this.#o.settings.test(target)
  }

  async set(value: BackupTargetSetInput, caller: Caller): Promise<BackupTargetStatus> {
    await this.#o.settings.set(value, callerActor(caller))
    this.#failure = null
    this.poll()
    this.#o.onChange()
    return this.status()
  }

  retry(): BackupTargetStatus {
    if (this.#failure !== null) this.#failure.retryAt = this.#o.clock.now()
    this.poll()
    return this.status()
  }

  async sshKey(caller: Caller): Promise<{ publicKey: string }> {
    return { publicKey: await this.#o.settings.sshKey(callerActor(caller)) }
  }

  /** Starts a copy if one is due. */
  poll(): void {
    const { settings, values, newest, clock, onChange } = this.#o
    if (this.#isStopped) return
    const { target, version } = settings.stored()
    if (this.#running !== null) {
      if (this.#running.version !== version) this.#running.abort.abort()
      return
    }
    const file = newest()
    const job = `${version}:${file}`
    if (target === null || file === null || values.read(copiedKey)?.value === job) {
      this.#failure = null
      return
    }
    if (this.#failure?.job === job && this.#failure.retryAt > clock.now()) return
    const abort = new AbortController()
    const done = this.#attempt(target, { file, job }, abort.signal).then(() => {
      this.#running = null
      this.poll()
      onChange()
    })
    this.#running = { file, version, abort, done }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#running?.abort.abort()
    await this.#running?.done
  }

  async #attempt(target: BackupTarget, { file, job }: { file: string; job: string }, signal: AbortSignal) {
    const { values, clock, logger } = this.#o
    try {
      await this.#copy(target, file, signal)
      values.note(copiedKey, job)
      this.#failure = null
    } catch (error) {
      if (signal.aborted) return
      const { message } = error as Error
      const attempts = this.#failure?.job === job ? this.#failure.attempts + 1 : 1
      const at = clock.now()
      const retryAt = at + Math.min(retryMs.first * 2 ** (attempts - 1), retryMs.longest)
      this.#failure = { at, message, retryAt, job, attempts }
      logger.warn({ file, target: targetLocation(target), reason: message }, 'a backup was not copied')
    }
  }

  #addToHistory(file: string): string[] {
    const { values } = this.#o
    const known = (values.read(historyKey)?.value ?? []) as string[]
    if (known.includes(file)) return known
    const history = [file, ...known].slice(0, maxHistory)
    values.note(historyKey, history)
    return history
  }

  async #copy(target: BackupTarget, file: string, signal: AbortSignal): Promise<void> {
    const { settings, kept, keep, logger } = this.#o
    using backup = await kept.find(file).catch((error: unknown) => {
      if (error instanceof HoldfastError && error.code === 'not-found') return null
      throw error
    })
    // A user has deleted it.
    if (backup === null) return
    signal.throwIfAborted()
    const destination = settings.destination(target)
    using folder = settings.open(destination, signal)
    await copyBackup(folder, { file, parts: backup.parts, keep: keep(), history: this.#addToHistory(file) })
    const place = targetLocation(destination)
    logger.info({ file, target: place }, 'backup copied')
    const { createdAt, index } = backup.about
    await kept.noteCopy(
      { file, sha256: backup.sha256, createdAt, index, to: target.kind, place },
      systemActor,
    )
  }
}
