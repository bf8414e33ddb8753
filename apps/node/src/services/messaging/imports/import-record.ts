/** The folder of one import, in `imports/` of the data folder: its record, its report and, until it ends, the export. */
import { open, readFile, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ImportView } from '@holdfast/api/contract/imports'
import { atomicWriteFile, ensureDir } from '../../../platform/files.ts'
import type { Actor } from '../../../state/commands.ts'

/** The state before the first change. Whatever lies beyond it counts as added, also after a restart. */
export interface Baseline {
  lastPersonNo: number
  /** By the channel's number. */
  heads: Record<number, number>
}

export interface ImportRecord {
  view: Omit<ImportView, 'node'>
  fingerprint: string
  actor: Actor
  /** Null until a real run has begun to change the state. */
  baseline: Baseline | null
  /** When a part arrived or a job ended last. */
  usedAt: number
}

export class ImportFolder {
  readonly path: string
  readonly record: ImportRecord
  readonly exportFile: string
  readonly stagingFolder: string
  readonly reportFile: string

  constructor(path: string, record: ImportRecord) {
    this.path = path
    this.record = record
    this.exportFile = join(path, 'export')
    this.stagingFolder = join(path, 'staging')
    this.reportFile = join(path, 'report.db')
  }

  /** @returns null if the folder has no readable record */
  static async load(path: string): Promise<ImportFolder | null> {
    let folder: ImportFolder
    try {
      folder = new ImportFolder(path, JSON.parse(await readFile(join(path, 'record.json'), 'utf8')))
    } catch {
      return null
    }
    const { record, exportFile } = folder
    // A crash may have come between the record and the deletion.
    if (!record.view.hasUpload) await folder.deleteUpload()
    const file = record.view.state === 'uploading' ? await stat(exportFile).catch(() => null) : null
    if (file !== null) {
      record.view.uploadedBytes = Math.min(record.view.uploadedBytes, file.size)
      record.usedAt = Math.max(record.usedAt, file.mtimeMs)
    }
    return folder
  }

  async save(): Promise<void> {
    await ensureDir(this.path)
    await atomicWriteFile(join(this.path, 'record.json'), JSON.stringify(this.record))
  }

  /** Writes a part of the upload. The record counts only flushed bytes, so a power cut cannot leave a hole. */
  async append(offset: number, bytes: Uint8Array): Promise<void> {
    const { view } = this.record
    const end = offset + bytes.length
    if (end <= view.uploadedBytes) return
    if (offset > view.uploadedBytes)
      throw new HoldfastError(
        'conflict',
        `The node has ${view.uploadedBytes} bytes of this upload. Send the file again to continue from there.`,
      )
    if (end > view.size)
      throw new HoldfastError('too-large', `The upload exceeds its declared size of ${view.size} bytes.`)
    await using file = await open(this.exportFile, view.uploadedBytes === 0 ? 'w' : 'r+', 0o600)
    const { bytesWritten } = await file.write(bytes, 0, bytes.length, offset)
    if (bytesWritten < bytes.length) throw new HoldfastError('disk-full', 'The disk of the node is full.')
    await file.datasync()
    view.uploadedBytes = end
    if (end === view.size) view.state = 'uploaded'
    await this.save()
  }

  /** The export and the staging database hold the messages unencrypted. */
  async deleteUpload(): Promise<void> {
    this.record.view.hasUpload = false
    for (const path of [this.exportFile, this.stagingFolder]) await rm(path, { recursive: true, force: true })
  }

  delete(): Promise<void> {
    return rm(this.path, { recursive: true, force: true })
  }
}
