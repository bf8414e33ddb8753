/**
 * Puts a restored node in the place of what a data folder held: nothing, or a node that nobody has set up. No database is open.
 *
 * 1 `DATA/restored` is whole, and decides: from here on the restore is finished by every start, and needs neither the backup nor
 * its key · 2 what was there goes, except audit files that are newer than the backup · 3 `restored` becomes `restored-moving`, durably: what is in the folder now is no longer
 * the old node's · 4 the files move to their places · 5 `restored-moving` goes.
 */

import { existsSync, readFileSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { type FileSteps, fileSteps } from '../peer/file-steps.ts'
import { hostFile } from '../platform/listening-host.ts'
import { auditFit, displaceAudit, isSameFacility } from './displaced-audit.ts'
import { nodeFiles, previousFolder } from './previous-node.ts'

/** Where a restored node waits for its place. */
export const restoredFolder = (dataDir: string): string => join(dataDir, 'restored')
const movingFolder = (dataDir: string): string => join(dataDir, 'restored-moving')

/** An upload that waits to be restored, and the work on it. */
export const restoreFolder = (dataDir: string): string => join(dataDir, 'restore')

/** The restored node's own lock, which nobody holds. */
const lockFiles = new Set(['holdfast.lock', 'holdfast.pid', hostFile])

/** Does nothing where no restored node waits. @throws the system's error; the next start goes on from there */
export async function installRestored(dataDir: string, steps: FileSteps = fileSteps): Promise<void> {
  const restored = restoredFolder(dataDir)
  const moving = movingFolder(dataDir)
  if (existsSync(restored)) {
    for (const folder of [dataDir, previousFolder(dataDir)])
      await keepNewerAudit(dataDir, { folder, after: join(restored, 'cluster.db') }, steps)
    for (const name of nodeFiles) await steps.remove(join(dataDir, name))
    await steps.syncFolder(dataDir)
    await steps.rename(restored, moving)
    await steps.syncFolder(dataDir)
  }
  if (!existsSync(moving)) return
  for (const name of await readdir(moving))
    if (!lockFiles.has(name)) await steps.rename(join(moving, name), join(dataDir, name))
  await steps.syncFolder(dataDir)
  await steps.remove(moving)
  await steps.syncFolder(dataDir)
}

/** Displaces the audit files in `folder` if they have events of the same facility that the database `after` lacks. */
async function keepNewerAudit(
  dataDir: string,
  { folder, after }: { folder: string; after: string },
  steps: FileSteps,
): Promise<void> {
  const audit = join(folder, 'audit')
  if (!(await isSameFacility(audit, after)) || (await auditFit(audit, after)) === 'continued') return
  const databases = { before: join(folder, 'cluster.db'), after }
  await displaceAudit(dataDir, { audit, databases, at: Date.now() }, steps)
}

const noteSchema = z.object({ upTo: z.int(), at: z.int(), missingFiles: z.int().default(0) })
const noteFile = (dataDir: string) => join(dataDir, 'restored.json')

/** What people are told when they sign in after a restore. */
export interface RestoredNote {
  /** The moment of the backup: what came later is lost. */
  upTo: number
  /** When it was restored. */
  at: number
  /** Files of messages that the backup did not have. */
  missingFiles: number
}

export async function writeRestoredNote(dataDir: string, note: RestoredNote): Promise<void> {
  await fileSteps.write(noteFile(dataDir), `${JSON.stringify(note)}\n`)
}

/** Null: this node was not restored, or the note cannot be read. */
export function readRestoredNote(dataDir: string): RestoredNote | null {
  try {
    return noteSchema.parse(JSON.parse(readFileSync(noteFile(dataDir), 'utf8')))
  } catch {
    return null
  }
}
