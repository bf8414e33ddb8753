/**
 * Restores a backup into an empty data folder.
 *
 * All is made ready in DATA/restoring; while that is there nothing is served from the folder, and a restore that was cut off
 * starts again. 1 the folder is looked at and locked · 2 the node is prepared in DATA/restoring (prepare.ts) · 3 that becomes
 * DATA/restored, durably: from here on it is a node · 4 its files move to their places (data/install-restored.ts).
 *
 * A node without a facility may be running in the folder, as in a container, which cannot be stopped for a command. It is left
 * alone until step 3, and then restarts and does step 4 itself.
 */

import { existsSync, statSync } from 'node:fs'
import { cp, mkdir, readdir, rename, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { acquireLock, LockedError, openDatabase } from '@holdfast/db'
import { restoringFolder } from '../../data/data-folder.ts'
import { displaceAudit, isSameFacility } from '../../data/displaced-audit.ts'
import { installRestored, restoredFolder, restoreFolder } from '../../data/install-restored.ts'
import { ensureDir, syncFolder } from '../../platform/files.ts'
import { hostFile } from '../../platform/listening-host.ts'
import { RestoreRefusedError } from '../../services/operations/backup/errors.ts'
import type { RecoveryKey } from '../../services/operations/backup/recovery-key.ts'
import { type PreparedNode, prepareNode } from './prepare.ts'

/** Files of the file system itself, and those of the lock. */
const ignored = new Set(['lost+found', 'holdfast.lock', 'holdfast.pid', hostFile])

export interface RestoreOptions {
  file: string
  key: RecoveryKey
  dataDir: string
  nodeName?: string
  /** The person trusts the backup although it is not signed. */
  allowUnsigned?: boolean
  isDrill?: boolean
  /** The lost node's data folder, which is left as it is. Withdrawals of access in its newer audit events are applied again. */
  previous?: string | undefined
  say?: (step: string) => void
}

export interface RestoredNode extends PreparedNode {
  /** A node runs in the folder, and restarts with the restored data by itself. */
  isRunning: boolean
}

/** @throws RestoreRefusedError, LockedError: the folder does not serve; and as `prepareNode`. Nothing is left behind. */
export async function restoreBackup(options: RestoreOptions): Promise<RestoredNode> {
  const folder = resolve(options.dataDir)
  const staging = restoringFolder(folder)
  if (options.previous !== undefined && !existsSync(join(options.previous, 'audit')))
    throw new RestoreRefusedError(
      `${options.previous} is not a node's data folder: it has no folder "audit".`,
    )
  await ensureDir(folder)
  if (hasEmptyNode(folder)) return await replaceEmptyNode(folder, options)
  // An earlier restore that was cut off in its last step is a node already.
  await installRestored(folder)
  const names = (await readdir(folder)).filter((name) => !ignored.has(name))
  const cutOff = names.includes('restoring')
  if (names.length > 0 && !cutOff) {
    // A node that runs there is reported first: that is the more urgent news.
    if (existsSync(join(folder, 'cluster.db'))) acquireLock(folder).release()
    throw new RestoreRefusedError(
      names.includes('cluster.db') || names.includes('audit')
        ? `${folder} already contains a node: move it aside, and restore into an empty folder. Name the moved folder with --previous, so that its suspensions and revocations are applied again.`
        : `${folder} is not empty (${names.slice(0, 3).join(', ')}): restore into an empty folder.`,
    )
  }
  using _ = acquireLock(folder)
  // Files of an interrupted restore are removed first, and its marker last.
  for (const name of names) if (name !== 'restoring') await rm(join(folder, name), { recursive: true })
  const prepared = await stage(staging, options)
  await publish(staging, folder)
  await installRestored(folder)
  return { ...prepared, isRunning: false }
}

async function replaceEmptyNode(folder: string, options: RestoreOptions): Promise<RestoredNode> {
  const work = restoreFolder(folder)
  const staging = join(work, 'command')
  await ensureDir(work)
  using _ = acquireLock(work)
  const prepared = await stage(staging, options)
  if (!hasEmptyNode(folder)) {
    await rm(staging, { recursive: true })
    throw new RestoreRefusedError(`The node in ${folder} was set up in the meantime. Nothing was restored.`)
  }
  // A running node releases its lock to restart as soon as it sees the restored data.
  const isRunning = isLocked(folder)
  await publish(staging, folder)
  return { ...prepared, isRunning }
}

async function stage(staging: string, options: RestoreOptions): Promise<PreparedNode> {
  await rm(staging, { recursive: true, force: true })
  await mkdir(staging, { mode: 0o700 })
  await syncFolder(dirname(staging))
  try {
    const prepared = await prepareNode({ ...options, folder: staging })
    if (options.previous !== undefined) await copyAudit(options.previous, staging)
    return prepared
  } catch (error) {
    await rm(staging, { recursive: true, force: true })
    throw error
  }
}

async function copyAudit(previous: string, staging: string): Promise<void> {
  const [audit, after] = [join(staging, 'audit-previous'), join(staging, 'cluster.db')]
  if (!(await isSameFacility(join(previous, 'audit'), after)))
    throw new RestoreRefusedError(`The audit files in ${previous} are not those of the backup's facility.`)
  await cp(join(previous, 'audit'), audit, { recursive: true, dereference: true })
  const databases = { before: join(previous, 'cluster.db'), after }
  await displaceAudit(staging, { audit, databases, at: Date.now() })
}

async function publish(staging: string, folder: string): Promise<void> {
  await syncFolder(staging)
  await rename(staging, restoredFolder(folder))
  await syncFolder(folder)
}

/** Whether the folder has a node that has neither created nor joined a facility, and that could read this user's files. */
function hasEmptyNode(folder: string): boolean {
  if (statSync(folder).uid !== process.getuid?.() || existsSync(restoredFolder(folder))) return false
  const read = (file: string, query: string): unknown => {
    const db = openDatabase(join(folder, file), { role: 'reader', readonly: true })
    try {
      return db.prepare(query).pluck().get()
    } finally {
      db.close()
    }
  }
  try {
    return (
      read('node.db', 'SELECT facility FROM identity') === '' &&
      read('cluster.db', 'SELECT count(*) FROM person') === 0
    )
  } catch {
    return false
  }
}

function isLocked(folder: string): boolean {
  try {
    acquireLock(folder).release()
    return false
  } catch (error) {
    if (error instanceof LockedError) return true
    throw error
  }
}
