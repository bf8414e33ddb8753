/** The steps that all backup targets share, over the 4 operations that each protocol provides. */
import { randomBytes } from 'node:crypto'
import { lengthOfAll, type Place, readParts } from '../backup-files.ts'

export interface RemoteFile {
  name: string
  bytes: number
}

/** A folder on a backup target. Its methods throw `TargetError`. */
export interface RemoteFolder extends Disposable {
  /** The files whose names begin with the prefix. */
  list(prefix: string): Promise<RemoteFile[]>
  /** Creates or overwrites a file. */
  write(name: string, content: AsyncIterable<Buffer>): Promise<void>
  /** The new name must not exist. */
  rename(from: string, to: string): Promise<void>
  remove(name: string): Promise<void>
}

/** The message names the cause and the remedy, and contains no credentials. */
export class TargetError extends Error {
  override readonly name = 'TargetError'
}

export const targetLimits = {
  connectMs: 10_000,
  /** A target that makes no progress for this long has failed. */
  idleMs: 60_000,
  chunkBytes: 1024 * 1024,
  testBytes: 64 * 1024,
} as const

export const targetFullText = 'The target is full. Free space on it, or keep fewer backups.'

const partSuffix = '.part'
/** The end of `backupFileName`. The text before it names the facility and the node. */
const timeSuffix = /\d{8}T\d{6}Z(-\d+)?\.hfbackup$/

interface CopyRequest {
  file: string
  parts: readonly (Place | Buffer)[]
  keep: number
  /** The backups that this node has tried to copy, the newest first. */
  history: readonly string[]
}

/**
 * Copies a backup with its attached files as one file, and keeps this node's newest `keep` copies. It never deletes one of those
 * to make space, so a failed copy loses nothing. Only files in `history` are pruned: another facility or a restored node can
 * produce the same name prefix, and a wrong clock can produce any timestamp.
 */
export async function copyBackup(
  folder: RemoteFolder,
  { file, parts, keep, history }: CopyRequest,
): Promise<void> {
  const listed = await folder.list(file.replace(timeSuffix, ''))
  const present = new Set(listed.map(({ name }) => name))
  const older = history.filter((name) => name !== file && present.has(name))
  const unfinished = history.map((name) => name + partSuffix).filter((name) => present.has(name))
  for (const name of [...unfinished, ...older.slice(keep)]) await folder.remove(name)
  const existing = listed.find(({ name }) => name === file)
  if (existing?.bytes !== lengthOfAll(parts)) await upload(folder, file, parts, existing !== undefined)
  for (const name of older.slice(keep - 1, keep)) await folder.remove(name)
}

/** Tries every operation that a copy needs. */
export async function testFolder(folder: RemoteFolder): Promise<void> {
  const name = `holdfast-test-${randomBytes(6).toString('hex')}.tmp`
  await upload(folder, name, [randomBytes(targetLimits.testBytes)], false)
  await folder.remove(name)
}

async function upload(
  folder: RemoteFolder,
  name: string,
  parts: readonly (Place | Buffer)[],
  replaces: boolean,
): Promise<void> {
  const temporary = name + partSuffix
  try {
    await folder.write(temporary, readParts(parts, { chunkBytes: targetLimits.chunkBytes }))
    const stored = (await folder.list(temporary)).find((each) => each.name === temporary)?.bytes ?? 0
    if (stored !== lengthOfAll(parts))
      throw new TargetError(
        `The target stored ${stored} of ${lengthOfAll(parts)} bytes. Check its free space.`,
      )
    if (replaces) await folder.remove(name)
    await folder.rename(temporary, name)
  } catch (error) {
    // If the target is unreachable, the next copy deletes the leftover.
    await folder.remove(temporary).catch(() => {})
    throw error
  }
}

export const networkProblems = {
  unknownHost: (host: string) => `The host name ${host} cannot be resolved. Check it, or use the IP address.`,
  refused: (host: string, port: number) =>
    `${host} refused the connection on port ${port}. Check the port, and that the service is running.`,
  unreachable: (host: string, port: number) =>
    `${host} does not respond on port ${port}. Check the address, the network and the firewall.`,
}
