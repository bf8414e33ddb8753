/** The folder of a node's backups. Several nodes, and anything else, may share it. */
import { readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { BackupList } from '@holdfast/api/contract/backups'
import { syncFolder } from '../../../platform/files.ts'
import { removeGently } from '../../../platform/gentle-removal.ts'
import { contentOf, filesFolder } from './backup-files.ts'
import { type About, backupBounds, backupSuffix, isNodeCopy, laterFirst } from './format.ts'
import { readHead } from './read-backup.ts'

/** A backup that is being written, or deleted; its owner removes it at its next start, and the files beside it. */
export function temporaryName(nodeId: string, name: string): string {
  return `${temporaryPrefix(nodeId)}${name}.tmp`
}
const temporaryPrefix = (nodeId: string) => `.hfbackup-${nodeId}-`

/** Removes what this node began to write, or to delete, and did not finish. Nobody else's files are touched. */
export async function sweepTemporary(folder: string, nodeId: string): Promise<void> {
  const names = await namesIn(folder)
  const prefix = temporaryPrefix(nodeId)
  for (const temporary of names)
    if (temporary.startsWith(prefix) && temporary.endsWith('.tmp')) {
      const name = temporary.slice(prefix.length, -'.tmp'.length)
      if (!names.includes(name)) await removeFiles(folder, name)
      await rm(join(folder, temporary), { force: true })
    }
}

/** A name that no backup has yet. */
export async function freeName(folder: string, wanted: string): Promise<string> {
  const taken = new Set(await namesIn(folder))
  const stem = wanted.slice(0, -backupSuffix.length)
  let name = wanted
  for (let n = 2; taken.has(name) || taken.has(filesFolder(name)); n += 1)
    name = `${stem}-${n}${backupSuffix}`
  return name
}

/** Gives a finished backup its name, for good: from here on the files beside it are its own. */
export async function publish(folder: string, temporary: string, name: string): Promise<void> {
  await rename(join(folder, temporary), join(folder, name))
  await syncFolder(folder)
}

/** What the folder holds, the newest first. Files that cannot be read are listed with the reason. */
export async function listBackups(folder: string): Promise<BackupList> {
  const names = (await namesIn(folder)).filter((name) => name.endsWith(backupSuffix) && !name.startsWith('.'))
  const looked = names.toSorted().toReversed().slice(0, backupBounds.listFiles)
  const files = await Promise.all(looked.map((name) => describe(folder, name)))
  files.sort((a, b) => b.createdAt - a.createdAt || (a.file < b.file ? 1 : -1))
  return { folder, files, leftOut: names.length - looked.length }
}

/** Only the facility's state has the results of tests. */
const untested = { provenAt: null, failedTest: null }

async function describe(folder: string, file: string): Promise<BackupList['files'][number]> {
  try {
    const path = join(folder, file)
    const head = await readHead(path)
    const { about, bytes, sha256 } = head
    const { facility, node, version, createdAt, index, recipient, signed } = about
    const facts = {
      facility,
      nodeId: node.id,
      nodeName: node.name,
      version,
      createdAt,
      index,
      recipient,
      signed,
      sha256,
    }
    const files = contentOf(path, head)
    return { file, bytes, ...facts, files, ...untested, problem: null }
  } catch (error) {
    const unknown = {
      facility: '',
      nodeId: '',
      nodeName: '',
      version: '',
      createdAt: 0,
      index: 0,
      signed: false,
    }
    const problem = (error as Error).message
    return { file, bytes: 0, ...unknown, recipient: '', sha256: '', files: null, ...untested, problem }
  }
}

interface Retention {
  nodeId: string
  facility: string
  keep: number
  /** Name of the one that was just made. It is the newest, whatever the others say: the state may have gone back. */
  made?: string
  /** Whether it is being downloaded or tested; then it stays until the next backup. */
  isInUse?: ((name: string) => boolean) | undefined
}

/** Removes the oldest backups that this node made of this facility, but for the newest `keep`. `copyBackup` prunes their copies. */
export async function retain(
  folder: string,
  { nodeId, facility, keep, made, isInUse }: Retention,
): Promise<string[]> {
  const own: { name: string; about: About }[] = []
  for (const name of await namesIn(folder)) {
    if (!name.endsWith(backupSuffix) || name.startsWith('.')) continue
    const head = await readHead(join(folder, name)).catch(() => null)
    if (head?.about.node.id === nodeId && head.about.facility === facility && !isNodeCopy(name, head.about))
      own.push({ name, about: head.about })
  }
  const over = own
    .toSorted((a, b) => Number(b.name === made) - Number(a.name === made) || laterFirst(a.about, b.about))
    .slice(keep)
  const removed: string[] = []
  for (const { name } of over) {
    if (isInUse?.(name)) continue
    await discard(folder, name, nodeId)
    removed.push(name)
  }
  return removed
}

/** Deletes a backup and the files beside it. What is cut off in the middle must not have the name of a whole one. */
export async function discard(folder: string, name: string, nodeId: string): Promise<void> {
  const going = join(folder, temporaryName(nodeId, name))
  await rename(join(folder, name), going)
  await removeFiles(folder, name)
  await removeGently(going)
}

async function removeFiles(folder: string, name: string): Promise<void> {
  if (!name.endsWith(backupSuffix)) return
  const files = join(folder, filesFolder(name))
  for (const each of await namesIn(files)) {
    // Removal truncates the file. Renamed, it cannot be linked by a backup that is being created.
    const going = join(files, `${each}.deleted`)
    await rename(join(files, each), going).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error
    })
    await removeGently(going)
  }
  await rm(files, { recursive: true, force: true })
}

async function namesIn(folder: string): Promise<string[]> {
  try {
    return await readdir(folder)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
    throw error
  }
}
