/** Reads exports in the test's own thread, in a folder that is deleted after the test. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { ExportBuilder } from '../../../../../test/import/export-builder.ts'
import type { StagedExport } from '../staged-export.ts'
import { readExport } from './read-export.ts'
import { openStaging } from './staging-database.ts'

export function scratchFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-import-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** The channel `ops` with `ann` and `bob`, in lines 1 to 5. */
export const plant = (): ExportBuilder =>
  new ExportBuilder().team().channel('ops').user('ann', ['!ops']).user('bob', ['ops'])

export async function read(content: ExportBuilder | string | Buffer) {
  const folder = scratchFolder()
  const file = join(folder, 'export')
  writeFileSync(file, content instanceof ExportBuilder ? content.jsonl() : content)
  await readExport({ file, folder, onProgress: () => {}, signal: new AbortController().signal })
  const staged = openStaging(file, folder) as StagedExport
  onTestFinished(() => staged.close())
  const entries = staged.entries(0, -1)
  const messages = entries.filter((entry) => entry.kind === 'message')
  const notes = staged.notes(0, -1).map(({ code, line, subject }) => [code, line, subject])
  return {
    staged,
    entries,
    messages,
    texts: messages.map(({ text }) => text),
    notes,
    codes: notes.map(([code]) => code),
  }
}
