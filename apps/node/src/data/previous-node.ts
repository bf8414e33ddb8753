/**
 * Turns a data folder into that of a new node, but keeps the previous node's state in `DATA/previous`. If the new node then joins the
 * same facility or restores its backup, that state supplies what the facility has lost. An appliance rejoins a cluster in this way,
 * because it has no command line.
 *
 * The request is a file, which is removed last, so a start that was interrupted repeats the remaining steps.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { renewalRequest } from '../machine/paths.ts'
import { type FileSteps, fileSteps } from '../peer/file-steps.ts'

export const previousFolder = (dataDir: string): string => join(dataDir, 'previous')

const withCompanions = (name: string): string[] =>
  ['', '-wal', '-shm', '-journal'].map((suffix) => `${name}${suffix}`)
const attachments = ['files', 'file-log']
const kept = [...withCompanions('cluster.db'), 'audit', ...attachments]

/** All that makes a folder a node; settings, updates, backups, logs and charts of the machine stay. */
export const nodeFiles = [
  ...kept,
  ...['node.db', 'search.db'].flatMap(withCompanions),
  ...['secrets', 'etcd', 'incoming', 'outgoing', 'setup-code', 'ballast', 'restore', 'uploads'],
  'left-messages.json',
]

/** Does nothing without a request. No database is open. @throws the system's error; the next start continues */
export async function setNodeAside(dataDir: string, steps: FileSteps = fileSteps): Promise<void> {
  if (!existsSync(renewalRequest(dataDir))) return
  const previous = previousFolder(dataDir)
  await steps.ensureFolder(previous)
  // After a second request, the folder has an empty node, which must not replace the one that was kept.
  const isKept = existsSync(join(previous, 'complete'))
  for (const name of isKept ? [] : kept)
    if (existsSync(join(dataDir, name))) await steps.rename(join(dataDir, name), join(previous, name))
  await steps.write(join(previous, 'complete'), '')
  for (const name of nodeFiles) await steps.remove(join(dataDir, name))
  await steps.syncFolder(dataDir)
  await steps.remove(renewalRequest(dataDir))
  await steps.syncFolder(dataDir)
}

/** Returns the previous node's attached files to the data folder: the cluster may have no other copy of some. */
export async function returnAttachments(dataDir: string, steps: FileSteps): Promise<void> {
  for (const name of attachments) {
    const from = join(previousFolder(dataDir), name)
    if (!existsSync(from)) continue
    await steps.remove(join(dataDir, name))
    await steps.rename(from, join(dataDir, name))
  }
}
