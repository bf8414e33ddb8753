/** The context that the steps of one run share. A dry run takes the same steps, but proposes and stores nothing. */
import type Database from 'better-sqlite3'
import type { Directory } from '../../../state/directory.ts'
import type { ControlName, ControlPayload } from '../../../state/handlers.ts'
import type { ImportedFile } from '../../../state/imports/import-entries.ts'
import type { Baseline } from './import-record.ts'
import type { ImportReport } from './import-report.ts'
import type { StagedAttachment, StagedExport } from './staged-export.ts'

export interface ImportWriter {
  propose<N extends ControlName>(name: N, payload: ControlPayload<N>): Promise<unknown>
  /** @returns null if the attachment's data is damaged */
  storeFile(attachment: StagedAttachment): Promise<ImportedFile | null>
  /** Waits until a quorum of a cluster has the files of a stored message. */
  replicate(files: readonly ImportedFile[]): Promise<void>
}

export interface ImportRun {
  id: string
  source: string
  matchPeople: boolean
  staged: StagedExport
  directory: Directory
  db: Database.Database
  now: number
  baseline: Baseline
  report: ImportReport
  /** Null in a dry run. */
  writer: ImportWriter | null
  /** Lets the main thread serve others. @throws the reason if the run was stopped */
  pause(): Promise<void>
  onProgress(entries: number): void
}

export const baselineOf = ({ people, channels }: Directory): Baseline => ({
  lastPersonNo: [...people.values()].reduce((last, { no }) => Math.max(last, no), 0),
  heads: Object.fromEntries([...channels.values()].map(({ no, head }) => [no, head])),
})

export function* inChunks<T>(items: readonly T[], size: number): Generator<T[]> {
  for (let at = 0; at < items.length; at += size) yield items.slice(at, at + size)
}
