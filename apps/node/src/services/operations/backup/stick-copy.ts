/**
 * Copies a backup to the folder of a stick.
 *
 * A backup and its files of messages are one file there. 1 a copy that is there already is enough · 2 the oldest of the same facility go until there is room; the newest on the stick
 * stays, so that a stick that breaks off never has none · 3 it is written under a temporary name, flushed, and named.
 * Reading it back is for later, when the stick was let go and the kernel remembers nothing of it.
 */
import { createHash } from 'node:crypto'
import { rmSync, statfsSync } from 'node:fs'
import { open, readdir, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { TextError, textOfError } from '@holdfast/api/contract/errors'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { sizeText } from '@holdfast/api/contract/size-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import { syncFolder } from '../../../platform/files.ts'
import { lengthOfAll, type Place, readParts, wholeBackup } from './backup-files.ts'
import { BackupError } from './errors.ts'
import { backupBounds, backupSuffix } from './format.ts'
import { type BackupHead, checkOuter, readHead } from './read-backup.ts'

export interface FoundBackup extends BackupHead {
  file: string
}

/** What a stick needs beside the file: its own tables. */
const spareBytes = 4 * 1024 * 1024
const temporary = '.holdfast-copy.tmp'
/** What statfs(2) says of FAT32, and the largest file of one. */
const fatType = 0x4d44
const fatFileBytes = 2 ** 32 - 1

export class StickError extends TextError {
  constructor(message: Text, options?: ErrorOptions) {
    super(message, options)
    this.name = 'StickError'
  }
}

/** The backups of a folder that are whole by their ends, the newest first. */
export async function wholeBackups(folder: string): Promise<FoundBackup[]> {
  const names = (await readdir(folder).catch(() => []))
    .filter((name) => name.endsWith(backupSuffix) && !name.startsWith('.'))
    .slice(0, backupBounds.listFiles)
  const found = await Promise.all(
    names.map((file) =>
      readHead(join(folder, file)).then(
        (head) => ({ file, ...head }),
        () => null,
      ),
    ),
  )
  return found.filter((each) => each !== null).toSorted((a, b) => b.about.createdAt - a.about.createdAt)
}

/**
 * @param from folder of the backup
 * @param to folder of the stick
 * @returns why the files of messages are not with it; null: they are, or it has none
 * @throws StickError
 */
export async function copyToStick(
  backup: FoundBackup,
  { from, to }: { from: string; to: string },
): Promise<Text | null> {
  rmSync(join(to, temporary), { force: true })
  const parts = await wholeBackup(join(from, backup.file), backup)
  try {
    await bring(backup, parts, to)
    return null
  } catch (error) {
    if (parts.length === 1 || !(error instanceof StickError)) throw error
    // Messages matter more than their files.
    await bring(backup, parts.slice(0, 1), to)
    return textOfError(error)
  }
}

async function bring(backup: FoundBackup, parts: readonly (Place | Buffer)[], to: string): Promise<void> {
  const bytes = lengthOfAll(parts)
  const there = await wholeBackups(to)
  if (
    there.some((each) => each.sha256 === backup.sha256 && each.file === backup.file && each.bytes === bytes)
  )
    return
  const { facility } = backup.about
  makeRoom(
    bytes,
    to,
    there.filter(({ about }) => about.facility === facility),
  )
  try {
    await using target = await open(join(to, temporary), 'wx', 0o600)
    for await (const chunk of readParts(parts)) await target.writeFile(chunk)
    await target.sync()
    await rename(join(to, temporary), join(to, backup.file))
    await syncFolder(to)
  } catch (error) {
    rmSync(join(to, temporary), { force: true })
    throw asStickError(error)
  }
}

/** Reads a copy back. @throws BackupError when it is not what the node has */
export async function checkCopy(
  backup: FoundBackup,
  { from, to }: { from: string; to: string },
): Promise<void> {
  const copy = join(to, backup.file)
  const { bytes } = await checkOuter(copy)
  if (bytes === backup.bytes) return
  const files = (await wholeBackup(join(from, backup.file), backup)).slice(1)
  const copied: Place = { path: copy, start: backup.bytes, bytes: bytes - backup.bytes }
  if ((await hashOf(files)) !== (await hashOf([copied])))
    throw new BackupError(
      'altered',
      msg`The attached files in ${backup.file} on the USB stick differ from those on the node. Use another stick.`,
    )
}

async function hashOf(parts: readonly (Place | Buffer)[]): Promise<string> {
  const hash = createHash('sha256')
  for await (const chunk of readParts(parts)) hash.update(chunk)
  return hash.digest('hex')
}

/** @param own backups of the facility on the stick, the newest first */
function makeRoom(bytes: number, to: string, own: readonly FoundBackup[]): void {
  const free = () => {
    const { bavail, bsize } = statfsSync(to)
    return bavail * bsize
  }
  const needed = bytes + spareBytes
  const old = own.slice(1)
  if (statfsSync(to).type === fatType && bytes > fatFileBytes) throw new StickError(reasons.EFBIG)
  if (free() + old.reduce((sum, each) => sum + each.bytes, 0) < needed)
    throw new StickError(
      msg`The USB stick is full: the backup needs ${sizeText(bytes)}, but only ${sizeText(free())} is free. Delete other files, or use a larger stick.`,
    )
  while (free() < needed) {
    const oldest = old.pop()
    if (oldest === undefined) break
    rmSync(join(to, oldest.file))
  }
}

const reasons = {
  EFBIG: msg`The USB stick uses FAT32, which cannot store files of 4 GB or more. Format it with exFAT.`,
  EROFS: msg`The USB stick is read-only. Turn off its write protection, or use another stick.`,
  ENOSPC: msg`The USB stick ran out of space while the backup was being written. Use a larger stick.`,
  EIO: msg`The USB stick reports I/O errors. Use another stick.`,
}

function asStickError(error: unknown): StickError {
  const { code, message } = error as NodeJS.ErrnoException
  const known = (reasons as Record<string, NodeText>)[code ?? '']
  return new StickError(known ?? msg`Writing to the USB stick failed: ${message}.`, {
    cause: error,
  })
}
