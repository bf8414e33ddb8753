/**
 * Puts a received snapshot in the place of cluster.db, at the start of a node and before any database is opened.
 *
 * `DATA/incoming/ready.json` decides: while it is there the snapshot is to be installed, and a start that was cut off is
 * done again from the top; nothing opens the database before all of it is done.
 * 1 the snapshot is compared with its hash once more, and what it lacks of the old database is written down · 2 audit files that the
 * snapshot does not continue are put aside · 3 the old write-ahead log goes, durably, for it must never meet the new database ·
 * 4 the snapshot takes the place of the old database · 5 the search index, which is of the old one, goes · 6 `ready.json` goes.
 */
import { createHash } from 'node:crypto'
import { createReadStream, existsSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { type FileSteps, fileSteps } from '../peer/file-steps.ts'
import { outgoingFolder } from '../peer/snapshot-maker.ts'
import { incomingPaths, type ReadySnapshot, readySchema } from '../peer/snapshot-receiver.ts'
import type { Logger } from '../platform/logger.ts'
import { auditFit, displaceAudit, isSameFacility } from './displaced-audit.ts'
import { keepLeftMessages } from './left-messages.ts'
import { previousFolder, returnAttachments } from './previous-node.ts'

export interface Installation {
  installed: boolean
  /** What was installed; null: nothing. */
  snapshot: ReadySnapshot | null
  /** Folder to which audit files were moved that are not of the new database; null: they fit. */
  auditReplaced: string | null
  /** One line when a snapshot was there and was thrown away; the database is as it was. */
  problem: string | null
}

/** Suffixes of the files that belong to a database. */
const companions = ['-wal', '-shm', '-journal'] as const

/**
 * Installs what waits in DATA/incoming; also empties DATA/outgoing. The caller holds the folder's lock, and opens no
 * database before this has returned.
 * @throws the system's error; the next start does it again
 */
export async function installIncoming(
  dataFolder: string,
  steps: FileSteps = fileSteps,
): Promise<Installation> {
  await steps.remove(outgoingFolder(dataFolder))
  const paths = incomingPaths(dataFolder)
  if (!existsSync(paths.folder)) return nothing
  const ready = await readReady(paths.ready)
  const database = join(dataFolder, 'cluster.db')
  if (ready === null) {
    await discard(dataFolder, steps)
    return nothing
  }
  let auditReplaced: string | null = null
  if (existsSync(paths.database)) {
    if (!(await isWhole(paths.database, ready))) {
      await discard(dataFolder, steps)
      return { ...nothing, problem: 'The received snapshot was modified on disk and has been deleted.' }
    }
    auditReplaced = await keepLost(dataFolder, { after: paths.database, at: ready.receivedAt }, steps)
    await removeCompanions(database, dataFolder, steps)
    await steps.rename(paths.database, database)
    await steps.syncFolder(dataFolder)
    await steps.syncFolder(paths.folder)
  } else if (existsSync(database) && (await isWhole(database, ready))) {
    // An earlier start got this far; files that reading it may have left are removed.
    await removeCompanions(database, dataFolder, steps)
  } else {
    await discard(dataFolder, steps)
    return { ...nothing, problem: 'The received snapshot is missing; the database was not changed.' }
  }
  for (const suffix of ['', ...companions]) await steps.remove(join(dataFolder, `search.db${suffix}`))
  await discard(dataFolder, steps)
  return { installed: true, snapshot: ready, auditReplaced, problem: null }
}

export function logInstallation({ problem, auditReplaced }: Installation, logger: Logger): void {
  if (problem !== null) logger.error(problem)
  if (auditReplaced !== null)
    logger.warn({ folder: auditReplaced }, 'moved audit files that do not match the new state')
}

const nothing: Installation = { installed: false, snapshot: null, auditReplaced: null, problem: null }

/** Null when there is none, or it is unreadable. */
async function readReady(path: string): Promise<ReadySnapshot | null> {
  try {
    return readySchema.safeParse(JSON.parse(await readFile(path, 'utf8'))).data ?? null
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || error instanceof SyntaxError) return null
    throw error
  }
}

/** First the marker file, durably; then the rest. */
async function discard(dataFolder: string, steps: FileSteps): Promise<void> {
  const paths = incomingPaths(dataFolder)
  await steps.remove(paths.ready)
  await steps.syncFolder(paths.folder)
  await steps.remove(paths.folder)
}

async function removeCompanions(database: string, dataFolder: string, steps: FileSteps): Promise<void> {
  for (const suffix of companions) await steps.remove(`${database}${suffix}`)
  await steps.syncFolder(dataFolder)
}

async function isWhole(file: string, ready: ReadySnapshot): Promise<boolean> {
  if ((await stat(file)).size !== ready.bytes) return false
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(file, { highWaterMark: 1024 * 1024 }))
    hash.update(chunk as Buffer)
  return hash.digest('hex') === ready.sha256
}

/**
 * Writes down what the database `after` lacks of this node's state, or of the state that it had before it was set up again. Audit files
 * that `after` continues stay. So do damaged ones, for which the audit log raises an alert.
 * @returns the folder to which the audit files were moved
 */
async function keepLost(
  dataFolder: string,
  { after, at }: { after: string; at: number },
  steps: FileSteps,
): Promise<string | null> {
  const previous = previousFolder(dataFolder)
  const isReturning = await isSameFacility(join(previous, 'audit'), after)
  const folder = isReturning ? previous : dataFolder
  const [audit, databases] = [join(folder, 'audit'), { before: join(folder, 'cluster.db'), after }]
  if (isReturning) await returnAttachments(dataFolder, steps)
  await keepLeftMessages(dataFolder, databases, steps)
  const fit = await auditFit(audit, after)
  if (fit === 'continued' || (fit === 'damaged' && !isReturning)) return null
  return await displaceAudit(dataFolder, { audit, databases, at }, steps)
}
