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
import { inEnglish } from '@holdfast/api/contract/node-text'
import { type HasTexts, type Text, textOf, withTexts } from '@holdfast/api/contract/text-fields'
import type { NodeValues } from '../../../../data/node-values.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { backoffMs } from '../../../../platform/jobs/backoff.ts'
import { Job, ReportedError } from '../../../../platform/jobs/job.ts'
import type { Logger } from '../../../../platform/logger.ts'
import { wording } from '../../../../platform/texts.ts'
import { callerActor, systemActor } from '../../../../state/commands.ts'
import type { KeptBackups } from '../kept-backups.ts'
import { copyBackup, problemOf } from './remote-folder.ts'
import type { TargetSettings } from './target-settings.ts'

const backoff = { firstMs: 60_000, maxMs: 60 * 60_000 }
/** Row of node_setting: the target's version and the backup of the last finished copy. */
const copiedKey = 'backupCopied'
/** Row of node_setting: the backups that this node has tried to copy, the newest first. */
const historyKey = 'backupCopyHistory'
/** Row of node_setting: the target's version and the warnings of the last finished copy. */
const warningsKey = 'backupCopyWarnings'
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
  readonly job = new Job({
    name: 'backup-copy',
    everyMs: backoff.firstMs,
    backoff,
    stalledAfterMs: Infinity,
    run: (signal) => this.#run(signal),
  })
  #running: { file: string; version: number; abort: AbortController } | null = null
  #failure: (NonNullable<BackupTargetStatus['failure']> & { key: string }) | null = null

  constructor(options: TargetCopiesOptions) {
    this.#o = options
  }

  status(): BackupTargetStatus {
    const { target, version } = this.#o.settings.stored()
    const failure = this.#failure
    return {
      target,
      version,
      ...this.#o.settings.ownership(),
      nodes: this.#o.settings.otherNodes(),
      copying: this.#running?.file ?? null,
      failure: failure && {
        at: failure.at,
        message: failure.message,
        text: failure.text,
        retryAt: failure.retryAt,
      },
      ...withTexts({ warnings: this.warnings }),
      sshPublicKey: this.#o.settings.sshPublicKey,
    }
  }

  /** The reason for the last failed copy; null after a successful one. */
  get problem(): Text | null {
    return this.#failure && (this.#failure.text ?? this.#failure.message)
  }

  /** Problems that did not prevent the last copy. They end when another node takes over the copying. */
  get warnings(): Text[] {
    const { values, settings, newest } = this.#o
    const last = values.read(warningsKey)?.value as
      | ({ version: number; warnings: string[] } & HasTexts)
      | undefined
    return last?.version === settings.stored().version && newest() !== null ? textOf(last, 'warnings') : []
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
    if (this.#running === null) void this.job.runNow()
    return this.status()
  }

  async sshKey(caller: Caller): Promise<{ publicKey: string }> {
    return { publicKey: await this.#o.settings.sshKey(callerActor(caller)) }
  }

  async replaceSshKey(caller: Caller): Promise<{ publicKey: string }> {
    return { publicKey: await this.#o.settings.replaceSshKey(callerActor(caller)) }
  }

  /** Follows a new backup or target at once, without waiting for the backoff. */
  poll(): void {
    const { version } = this.#o.settings.stored()
    if (this.#running !== null) {
      if (this.#running.version !== version || this.#o.settings.ownership().isPaused)
        this.#running.abort.abort()
    } else if (this.#due()?.key !== this.#failure?.key || this.#failure === null) {
      this.job.resetBackoff()
      void this.job.runNow()
    }
  }

  #due(): { target: BackupTarget; version: number; file: string; key: string } | null {
    const { target, version } = this.#o.settings.stored()
    const file = this.#o.newest()
    const key = `${version}:${file}`
    const isDone = target === null || file === null || this.#o.values.read(copiedKey)?.value === key
    return isDone || this.#o.settings.ownership().isPaused ? null : { target, version, file, key }
  }

  async #run(stopping: AbortSignal): Promise<void> {
    const { values, clock, logger, onChange } = this.#o
    for (let due = this.#due(); due !== null; due = this.#due()) {
      const { target, version, file, key } = due
      const abort = new AbortController()
      this.#running = { file, version, abort }
      onChange()
      try {
        const warnings = await this.#copy(target, file, AbortSignal.any([stopping, abort.signal]))
        values.note(warningsKey, { version, ...withTexts({ warnings }) })
        values.note(copiedKey, key)
        this.#failure = null
      } catch (error) {
        stopping.throwIfAborted()
        if (this.#due()?.key !== key) continue
        const [message, at] = [problemOf(error), clock.now()]
        this.#failure = {
          at,
          ...wording(message),
          retryAt: at + backoffMs(backoff, this.job.status().failures + 1),
          key,
        }
        logger.warn(
          { file, target: targetLocation(target), reason: message, err: error },
          'a backup was not copied',
        )
        throw new ReportedError(inEnglish(message))
      } finally {
        this.#running = null
        onChange()
      }
    }
    this.#failure = null
  }

  #addToHistory(file: string): string[] {
    const { values } = this.#o
    const known = (values.read(historyKey)?.value ?? []) as string[]
    if (known.includes(file)) return known
    const history = [file, ...known].slice(0, maxHistory)
    values.note(historyKey, history)
    return history
  }

  async #copy(target: BackupTarget, file: string, signal: AbortSignal): Promise<Text[]> {
    const { settings, kept, keep, logger } = this.#o
    using backup = await kept.find(file).catch((error: unknown) => {
      if (error instanceof HoldfastError && error.code === 'not-found') return null
      throw error
    })
    // A user has deleted it.
    if (backup === null) return this.warnings
    signal.throwIfAborted()
    const destination = settings.destination(target)
    using folder = settings.open(destination, signal)
    const warnings = await copyBackup(folder, {
      file,
      parts: backup.parts,
      keep: keep(),
      history: this.#addToHistory(file),
    })
    const place = targetLocation(destination)
    logger.info({ file, target: place, warnings: warnings.map(inEnglish) }, 'backup copied')
    const { createdAt, index } = backup.about
    await kept.noteCopy(
      { file, sha256: backup.sha256, createdAt, index, to: target.kind, place },
      systemActor,
    )
    return warnings
  }
}
