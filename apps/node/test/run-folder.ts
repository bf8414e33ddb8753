import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Vitest's global setup: a folder in which a test file leaves data for later files of the same run. */
export function setup(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-run-'))
  process.env.TEST_RUN_FOLDER = folder
  return () => rmSync(folder, { recursive: true, force: true })
}
