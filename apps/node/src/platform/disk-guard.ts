import { rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { inEnglish, joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { sizeText } from '@holdfast/api/contract/size-text'
import type { Alerts } from './alerts.ts'
import { type DiskLevel, type DiskSpace, diskLevel, diskSpace, isShortOfFiles } from './disk.ts'
import { freeBytes } from './free-bytes.ts'
import { Job } from './jobs/job.ts'
import type { Logger } from './logger.ts'

const checkMs = 2000
/** Space kept back so that logins, revocations and their audit events still find room on a full disk. */
const ballastBytes = 32 * 1024 ** 2
/**
 * On a small volume no more than this share of it. Like the size above it stays below what must be free before messages
 * are taken again (disk.ts), or dropping the ballast would look like room.
 */
const ballastShare = 0.02
const ballastName = 'ballast'

/** Before a start: where there is no room at all not even the lock of the data folder could be written. */
export async function makeRoomToStart(dataDir: string): Promise<void> {
  if (diskLevel(await diskSpace(dataDir), 'ok') === 'full')
    await rm(join(dataDir, ballastName), { force: true })
}

/** Watches the room on the data folder's disk. When it runs out, messages are refused before anything breaks. */
export class DiskGuard {
  readonly name = 'disk'
  space: DiskSpace = { freeBytes: 0, totalBytes: 0 }
  private readonly dataDir: string
  private readonly ballast: string
  private readonly alerts: Alerts
  private readonly logger: Logger
  private readonly listeners: ((level: DiskLevel, message: string) => unknown)[] = []
  private level: DiskLevel = 'ok'
  private readonly job = new Job({ name: 'disk-space', everyMs: checkMs, run: () => this.look() })
  readonly jobs = [this.job]

  constructor(options: { dataDir: string; alerts: Alerts; logger: Logger }) {
    this.dataDir = options.dataDir
    this.ballast = join(options.dataDir, ballastName)
    this.alerts = options.alerts
    this.logger = options.logger
  }

  /** The reserve is freed once every listener is done. */
  onChange(listener: (level: DiskLevel, message: string) => unknown): void {
    this.listeners.push(listener)
  }

  async start(): Promise<void> {
    // A failure must not prevent the start; the job reports it if it persists.
    await this.look().catch(() => {})
  }

  stop(): Promise<void> {
    return this.job.stop()
  }

  status(): { disk: DiskSpace } {
    return { disk: this.space }
  }

  /** Why a message cannot be stored now; null while it can. */
  refusal(): HoldfastError | null {
    return this.level === 'full'
      ? new HoldfastError(
          'disk-full',
          msg`The disk of this node is full; nothing new can be stored. Tell an administrator.`,
        )
      : null
  }

  /** A write failed because the disk is full, before the next check noticed it. */
  writeFailed(): void {
    this.space = { ...this.space, freeBytes: 0 }
    this.enter('full')
  }

  private async look(): Promise<void> {
    const before = this.level
    const space = await diskSpace(this.dataDir)
    const hasBallast = await stat(this.ballast).catch(() => null)
    // A write has failed since, so this reading is out of date.
    if (this.level !== before) return
    this.space = space
    // Another process of this node may have found the disk full and freed the reserve, which must not look like room.
    this.enter(diskLevel(space, hasBallast ? before : 'full'))
    await this.keepBallast()
  }

  private enter(level: DiskLevel): void {
    if (level === this.level) return
    this.level = level
    const text = this.sentence(level)
    const message = inEnglish(text)
    if (level === 'ok') this.alerts.clear('disk')
    else this.alerts.raise(level === 'full' ? 'alert' : 'warning', 'disk', text)
    this.logger[level === 'ok' ? 'info' : 'warn']({ freeBytes: this.space.freeBytes }, message)
    void this.follow(level, message)
  }

  private sentence(level: DiskLevel): NodeText {
    if (level === 'ok') return msg`The disk has free space again; messages are accepted.`
    if (isShortOfFiles(this.space)) {
      const files = this.space.files?.free ?? 0
      const fact =
        level === 'low'
          ? msg`The disk has space for ${files} more files (inodes).`
          : msg`The disk has space for ${files} more files (inodes): messages are refused; reading and signing in still work.`
      return joinTexts([fact, msg`Remove unneeded files of any size from the disk of ${this.dataDir}.`])
    }
    const free = sizeText(this.space.freeBytes)
    return level === 'low'
      ? msg`The disk is nearly full (${free} free). Free some space or shorten the retention of channels.`
      : msg`The disk is full (${free} free): messages are refused; reading and signing in still work. Free some space on ${this.dataDir}.`
  }

  /** The reserve is freed once every listener knows that messages are refused. */
  private async follow(level: DiskLevel, message: string): Promise<void> {
    try {
      for (const listener of this.listeners) await listener(level, message)
    } catch (error) {
      this.logger.warn({ err: error }, 'a component could not be notified of the free disk space')
    }
    if (level === 'full' && this.isFull()) await this.dropBallast()
  }

  /** Asked again after waiting, when a failed write may have changed it. */
  private isFull(): boolean {
    return this.level === 'full'
  }

  private async dropBallast(): Promise<void> {
    await rm(this.ballast, { force: true })
  }

  private async keepBallast(): Promise<void> {
    const bytes = Math.floor(Math.min(ballastBytes, this.space.totalBytes * ballastShare))
    const held = await stat(this.ballast).catch(() => null)
    if (this.level === 'full' || held?.size === bytes || this.space.freeBytes < bytes * 3) return
    // Flushed, because after a power cut an unflushed file may have no blocks, and removing it would free nothing.
    const content = Buffer.alloc(bytes)
    await writeFile(this.ballast, content, { mode: 0o600, flush: true })
    freeBytes(content)
    if (this.isFull()) await this.dropBallast()
  }
}
