/** One run of an import: 1. stage the export · 2. compare it with earlier imports · 3. people · 4. channels · 5. entries · 6. members and receipts. */
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Authority } from '../../../data/authority.ts'
import { background } from '../../../platform/background.ts'
import { ensureDir } from '../../../platform/files.ts'
import type { TimeSlices } from '../../../platform/time-slices.ts'
import { EarlierEntries } from './earlier-entries.ts'
import { finishChannels, importChannels } from './import-channels.ts'
import { EntryImport } from './import-entries.ts'
import { importPeople } from './import-people.ts'
import type { ImportFolder } from './import-record.ts'
import { ImportReport } from './import-report.ts'
import { baselineOf, type ImportRun } from './import-run.ts'
import { type ImportFiles, importWriter } from './import-writer.ts'
import { identifySource } from './source-renames.ts'
import type { StageExport } from './staged-export.ts'

const notesPerPage = 500

export interface JobOptions extends Pick<Authority, 'clock' | 'db' | 'directory' | 'proposer'> {
  slices: Pick<TimeSlices, 'turn'>
  stageExport: StageExport
  files: ImportFiles
  /** False if a worker process has the service `files`; only one process may write to the file store. */
  storesFiles: boolean
  /** @throws HoldfastError `disk-full` */
  demandRoom: (bytes: number) => void
}

/** Keeps the record's view up to date while it works. A resumed run starts from the beginning and finds what is already stored. */
export async function runImport(
  options: JobOptions,
  folder: ImportFolder,
  signal: AbortSignal,
): Promise<void> {
  const { clock, db, directory } = options
  const { record } = folder
  const { view } = record
  await ensureDir(folder.stagingFolder)
  const staged = await options.stageExport({
    file: folder.exportFile,
    folder: folder.stagingFolder,
    signal,
    onProgress: ({ readBytes, totalBytes }) => {
      view.progress = { done: readBytes, total: totalBytes }
    },
  })
  using _ = { [Symbol.dispose]: () => staged.close() }
  if (staged.totals.attachments > 0 && !options.storesFiles)
    throw new HoldfastError(
      'conflict',
      'The export has attachments, and a worker process stores the files of this node. Run the service files in the main process during the import.',
    )
  const baseline = (view.dryRun ? null : record.baseline) ?? baselineOf(directory)
  if (!view.dryRun) record.baseline = baseline
  using report = new ImportReport(folder.reportFile)
  warnOfDiskSpace(options, staged.totals.attachmentBytes, report)
  const progress = { done: 0, total: staged.totals.entries }
  view.state = view.dryRun ? 'planning' : 'importing'
  Object.assign(view, {
    progress,
    counts: report.counts,
    reportCounts: report.rowCounts,
    warnings: report.warnings,
  })
  await folder.save()
  const run: ImportRun = {
    ...{ id: view.id, source: view.source, matchPeople: view.matchPeople },
    ...{ staged, directory, db, baseline, report },
    now: clock.now(),
    writer: view.dryRun ? null : importWriter({ ...options, staged, signal, actor: record.actor }),
    async pause() {
      await options.slices.turn(background)
      signal.throwIfAborted()
    },
    onProgress: (entries) => {
      progress.done = entries
    },
  }
  let isComplete = false
  try {
    await importStaged(run, folder.stagingFolder)
    isComplete = true
  } finally {
    view.messages = report.messageTotals(staged.totals.sourceMessages, isComplete)
  }
}

/** Steps 2 to 6. */
export async function importStaged(run: ImportRun, scratchFolder: string): Promise<void> {
  const { staged, report } = run
  report.warnings.push(...staged.warnings)
  for (const skipped of staged.totals.skippedMessages) report.skipMessages(skipped)
  using earlier = new EarlierEntries(run.db, join(scratchFolder, 'earlier.db'))
  await earlier.load(run)
  const identities = await identifySource(run, earlier)
  const people = await importPeople(run, identities)
  const channels = await importChannels(run, people, identities)
  await new EntryImport(run, { people, channels, earlier }).run()
  await finishChannels(run, people, channels)
  await copyNotes(run)
}

/** Not an error, because an earlier run may have stored most of the attachments. */
function warnOfDiskSpace({ demandRoom }: JobOptions, bytes: number, report: ImportReport): void {
  try {
    demandRoom(bytes)
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error
    report.warnings.push(
      `The attachments take ${Math.ceil(bytes / 1024 ** 2)} MB, which is more than the node can spare. The import stops when the disk is low, and can be resumed.`,
    )
  }
}

/** They come last, so that many of them cannot push the renamed people and channels out of the report. */
async function copyNotes({ staged, report, pause }: ImportRun): Promise<void> {
  for (let notes = staged.notes(0, notesPerPage); notes.length > 0;) {
    for (const { outcome, subject, reason, line } of notes) report.add(outcome, subject, reason, line)
    await pause()
    notes = staged.notes(notes.at(-1)?.position ?? Infinity, notesPerPage)
  }
}
