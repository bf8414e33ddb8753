/**
 * Reads every file about once a month: a disk loses bytes without a word, and another node has them only for as long as it has not
 * lost them too. Where it has come is kept over a restart.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { msg } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'

const valueKey = 'files.scrub'
const dayMs = 24 * 3600_000
/** From the beginning of one pass to the next. */
const everyMs = 30 * dayMs
const bytesPerSecond = 20 * 1024 * 1024
const lookEveryMs = 60_000
/** Names of damaged files that are told. */
const namedFiles = 5

const reportSchema = z.object({
  startedAt: z.int(),
  /** Null: it is under way. */
  finishedAt: z.int().nullable(),
  /** The file that was read last. */
  after: z.string(),
  files: z.int(),
  bytes: z.int(),
  /** Found damaged or missing and fetched from another node. */
  repaired: z.int(),
  /** Ids of those that no node has any more. */
  lost: z.array(z.string()),
})
export type ScrubReport = z.output<typeof reportSchema>

export interface ScrubbedFile {
  id: string
  size: number
  digest: string
  name: string
}

export interface ScrubOptions {
  values: Pick<NodeValues, 'read' | 'write'>
  clock: Pick<Clock, 'now'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  logger: Logger
  /** The next file by id; undefined: there is none. */
  next: (after: string) => ScrubbedFile | undefined
  /** Undefined: no message carries it any more. */
  find: (id: string) => ScrubbedFile | undefined
  /** Another value than before when something was done to the file on the disk; null: it is not there. */
  changeOf: (id: string) => Promise<number | null>
  isSound: (file: ScrubbedFile) => Promise<boolean>
  /** Gets a file from another node. */
  repair: (file: ScrubbedFile) => Promise<boolean>
}

export class Scrub {
  readonly #o: ScrubOptions
  readonly jobs = [
    new Job({
      name: 'file-integrity',
      everyMs: lookEveryMs,
      stalledAfterMs: Infinity,
      run: (signal) => this.run(signal),
    }),
  ]
  /** What `changeOf` said of lost files when they were looked at last. */
  readonly #changes = new Map<string, number | null>()

  constructor(options: ScrubOptions) {
    this.#o = options
  }

  start(): void {
    this.#tell(this.report)
  }

  /** Of the newest pass; null: there was none yet. */
  get report(): ScrubReport | null {
    return reportSchema.safeParse(this.#o.values.read(valueKey)?.value).data ?? null
  }

  /** Goes on with a pass, or begins one when it is due. */
  async run(signal?: AbortSignal): Promise<void> {
    const { values, clock } = this.#o
    let report = this.report
    if (report?.finishedAt != null && clock.now() - report.startedAt < everyMs)
      return await this.#lookAgain(report)
    if (report?.finishedAt !== null) report = this.#begin()
    for (let file = this.#o.next(report.after); file !== undefined; file = this.#o.next(report.after)) {
      await this.#look(file, report)
      values.write(valueKey, report)
      await sleep((file.size / bytesPerSecond) * 1000, null, { signal })
    }
    values.write(valueKey, { ...report, finishedAt: clock.now() })
    this.#tell(report)
  }

  #begin(): ScrubReport {
    const startedAt = this.#o.clock.now()
    return { startedAt, finishedAt: null, after: '', files: 0, bytes: 0, repaired: 0, lost: [] }
  }

  async #look(file: ScrubbedFile, report: ScrubReport): Promise<void> {
    report.after = file.id
    report.files += 1
    report.bytes += file.size
    if (await this.#o.isSound(file)) return
    if (await this.#o.repair(file)) report.repaired += 1
    else {
      this.#o.logger.error({ file: file.id }, 'a file is damaged, and no other node has it')
      report.lost.push(file.id)
      this.#tell(report)
    }
  }

  /** Lost files may have been put back, from a backup or by another node. They are read when something was done to them. */
  async #lookAgain(report: ScrubReport): Promise<void> {
    const isLost = async (id: string) => {
      const file = this.#o.find(id)
      if (file === undefined) return false
      const change = await this.#o.changeOf(id)
      const isSame = this.#changes.get(id) === change
      this.#changes.set(id, change)
      return change === null || isSame || !(await this.#o.isSound(file))
    }
    const lost: string[] = []
    for (const id of report.lost) if (await isLost(id)) lost.push(id)
    if (lost.length === report.lost.length) return
    const next = { ...report, lost }
    this.#o.values.write(valueKey, next)
    this.#tell(next)
  }

  #tell(report: ScrubReport | null): void {
    const { alerts } = this.#o
    const lost = report?.lost ?? []
    const names = lost.slice(0, namedFiles).join(', ')
    if (lost.length === 0) alerts.clear('files')
    else
      alerts.raise(
        'warning',
        'files',
        lost.length === 1
          ? msg`1 attached file is unreadable, and no other node has a replica: ${names}. This is expected if the facility was restored without files; otherwise check the disk.`
          : msg`${lost.length} attached files are unreadable, and no other node has a replica: ${names}. This is expected if the facility was restored without files; otherwise check the disk.`,
      )
  }
}
