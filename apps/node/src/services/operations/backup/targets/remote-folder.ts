/** The steps that all backup targets share, over the 5 operations that each protocol provides. */
import { randomBytes } from 'node:crypto'
import { HoldfastError, TextError, textOfError } from '@holdfast/api/contract/errors'
import { joinTexts, msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import { lengthOfAll, readParts } from '../backup-files.ts'
import type { Content } from './verify-copy.ts'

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
  /** Reads the stored file back, and compares it. */
  matches(name: string, content: Content): Promise<boolean>
  /** The new name must not exist. */
  rename(from: string, to: string): Promise<void>
  remove(name: string): Promise<void>
}

/** The message names the cause and the remedy, and contains no credentials. */
export class TargetError extends TextError {
  override readonly name = 'TargetError'
}

export class PermissionError extends TargetError {}

/** The text for staff. An unexpected error's own text belongs in the log. */
export const problemOf = (error: unknown): Text =>
  error instanceof TargetError || error instanceof HoldfastError
    ? textOfError(error)
    : msg`The node could not read or send the file. Check its backup folder and its log.`

export const targetLimits = {
  connectMs: 10_000,
  /** A target that makes no progress for this long has failed. */
  idleMs: 60_000,
  chunkBytes: 1024 * 1024,
  testBytes: 64 * 1024,
} as const

export const targetFullText = msg`The target is full. Free space on it, or keep fewer backups.`

const unreadableText = msg`The copy was checked only by size. Give the user permission to read files in the folder.`

const partSuffix = '.part'
/** The end of `backupFileName`. The text before it names the facility and the node. */
const timeSuffix = /\d{8}T\d{6}Z(-[\da-f]+)*\.hfbackup$/

interface CopyRequest {
  file: string
  parts: Content
  keep: number
  /** The backups that this node has tried to copy, the newest first. */
  history: readonly string[]
}

/**
 * Copies a backup with its attached files as one file, and keeps this node's newest `keep` copies. It never deletes one of those
 * to make space, so a failed copy loses nothing. Only files in `history` are pruned: another facility or a restored node can
 * produce the same name prefix, and a wrong clock can produce any timestamp.
 * @returns problems that did not prevent the copy
 */
export async function copyBackup(
  folder: RemoteFolder,
  { file, parts, keep, history }: CopyRequest,
): Promise<Text[]> {
  const listed = await folder.list(file.replace(timeSuffix, ''))
  const present = new Set(listed.map(({ name }) => name))
  const older = history.filter((name) => name !== file && present.has(name))
  const unfinished = history.map((name) => name + partSuffix).filter((name) => present.has(name))
  const undeleted = await prune(folder, [...unfinished, ...older.slice(keep)])
  const existing = listed.find(({ name }) => name === file)
  let verdict = existing?.bytes === lengthOfAll(parts) ? await readBack(folder, file, parts) : 'different'
  if (verdict === 'different') verdict = await upload(folder, file, parts, existing !== undefined)
  undeleted.push(...(await prune(folder, older.slice(keep - 1, keep))))
  const warnings = verdict === 'unreadable' ? [unreadableText] : []
  const [cause] = undeleted
  if (cause !== undefined)
    warnings.push(
      joinTexts([
        undeleted.length === 1
          ? msg`1 old copy could not be deleted, so the target may fill up.`
          : msg`${undeleted.length} old copies could not be deleted, so the target may fill up.`,
        cause,
        msg`If the target locks files for a period, keep enough backups to cover it.`,
      ]),
    )
  return warnings
}

/** Tries every operation of a copy. @returns problems that would not prevent one */
export async function testFolder(folder: RemoteFolder): Promise<Text[]> {
  const name = `holdfast-test-${randomBytes(6).toString('hex')}.tmp`
  const verdict = await upload(folder, name, [randomBytes(targetLimits.testBytes)], false)
  const undeleted = await prune(folder, [name])
  return [
    ...(verdict === 'unreadable' ? [unreadableText] : []),
    ...undeleted.map((problem) => msg`${name} could not be deleted, so old copies will stay too. ${problem}`),
  ]
}

/** @returns the reason for each file that remains */
async function prune(folder: RemoteFolder, names: readonly string[]): Promise<Text[]> {
  const problems: Text[] = []
  for (const name of names) await folder.remove(name).catch((error) => problems.push(problemOf(error)))
  return problems
}

type Verdict = 'same' | 'different' | 'unreadable'

async function readBack(folder: RemoteFolder, name: string, parts: Content): Promise<Verdict> {
  try {
    return (await folder.matches(name, parts)) ? 'same' : 'different'
  } catch (error) {
    // A write-only folder still protects the data.
    if (error instanceof PermissionError) return 'unreadable'
    throw error
  }
}

async function upload(
  folder: RemoteFolder,
  name: string,
  parts: Content,
  replaces: boolean,
): Promise<Verdict> {
  const temporary = name + partSuffix
  try {
    await folder.write(temporary, readParts(parts, { chunkBytes: targetLimits.chunkBytes }))
    const stored = (await folder.list(temporary)).find((each) => each.name === temporary)?.bytes ?? 0
    if (stored !== lengthOfAll(parts))
      throw new TargetError(
        msg`The target stored ${stored} of ${lengthOfAll(parts)} bytes. Check its free space.`,
      )
    if (replaces) await folder.remove(name)
    // Before the read-back, during which a write-once share may lock the file.
    await folder.rename(temporary, name)
  } catch (error) {
    // If the target is unreachable, the next copy deletes the leftover.
    await folder.remove(temporary).catch(() => {})
    throw error
  }
  const verdict = await readBack(folder, name, parts)
  if (verdict !== 'different') return verdict
  await folder.remove(name).catch(() => {})
  throw new TargetError(
    msg`The file that was read back differs from the one written. Check the target’s disks.`,
  )
}

export const networkProblems = {
  unknownHost: (host: string) =>
    msg`The host name ${host} cannot be resolved. Check it, or use the IP address.`,
  refused: (host: string, port: number) =>
    msg`${host} refused the connection on port ${port}. Check the port, and that the service is running.`,
  unreachable: (host: string, port: number) =>
    msg`${host} does not respond on port ${port}. Check the address, the port and the firewall.`,
}
