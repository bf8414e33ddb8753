/**
 * The files of messages in a backup. At the node they lie beside it, in a folder of the same name, as the node keeps them: encrypted, with
 * keys that the recovery key opens. On the node's own disk, and from one backup to the next, they are links (link(2)) and take no room.
 *
 * What leaves the node is one file: 1 the backup · 2 the files, one after the other · 3 their ids and lengths, as JSON · 4 a last line
 * that says where 2 and 3 begin.
 */
import { constants, createReadStream, existsSync } from 'node:fs'
import { link, mkdir, open, readdir, rename, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { BackupContent } from '@holdfast/api/contract/backups'
import * as z from 'zod'
import { diskSpace } from '../../../platform/disk.ts'
import { syncFolder } from '../../../platform/files.ts'
import { headBytes, sizeOnDisk } from '../../../trust/age-format.ts'
import { BackupError } from './errors.ts'
import { backupBounds, backupSuffix, filesTrailer, trailerBytes } from './format.ts'
import { type BackupHead, parseJson, readHead } from './read-backup.ts'

const filesSuffix = '.files'
/** Where the files of a backup lie that has not left its node. */
export const filesFolder = (backup: string): string =>
  (backup.endsWith(backupSuffix) ? backup.slice(0, -backupSuffix.length) : backup) + filesSuffix

/** Bytes of a file on a disk. */
export interface Place {
  path: string
  start: number
  bytes: number
}

/** Uploads that no message carries go within a day, and are in no backup. */
export const sentFilesSql = 'FROM file WHERE id IN (SELECT fileId FROM file_use)'

/** A file that the state knows, and the bytes of its content. */
export interface WantedFile {
  id: string
  size: number
}

export const idPattern = /^f_[0-9a-z]{20}$/
const indexSchema = z.array(z.tuple([z.string().regex(idPattern), z.int().min(0)]))

/** A disk that has no links, or is another one than that of the node. */
const notLinked = new Set(['EXDEV', 'EPERM', 'EACCES', 'ENOTSUP', 'EOPNOTSUPP', 'EMLINK', 'ENOSYS'])
/** What is copied between two flushes: more, and other writers of the disk wait noticeably. */
const flushBytes = 8 * 1024 * 1024

/** There is not enough room for the files of a backup; nothing else is wrong. */
export class NoRoomForFilesError extends Error {}

/**
 * Brings files into the new folder of a backup: linked where that is possible, otherwise copied.
 * @param spareBytes what has to stay free
 * @returns what it has, and how many of the wanted ones are not at this node
 * @throws NoRoomForFilesError
 */
export async function gatherFiles(
  wanted: readonly WantedFile[],
  { from, to, spareBytes }: { from: string; to: string; spareBytes: number },
): Promise<BackupContent> {
  if (wanted.length === 0) return { count: 0, bytes: 0, missing: 0 }
  const targetFolder = dirname(to)
  // After a power cut the unfinished backup, by which this folder is found, must be there.
  await syncFolder(targetFolder)
  await mkdir(to, { mode: 0o700 })
  const earlier = (await readdir(targetFolder)).filter(
    (name) => name.endsWith(filesSuffix) && name !== basename(to),
  )
  const locations = earlier
    .toSorted()
    .toReversed()
    .map((name) => join(targetFolder, name))
  const has: BackupContent = { count: 0, bytes: 0, missing: 0 }
  const copied: WantedFile[] = []
  for (const file of wanted) {
    const isLinked =
      (await linked(file.id, from, to)) || (await linkedToEarlier(file, locations, { from, to }))
    const isHere = isLinked || (await isFile(join(from, file.id)))
    if (!isHere) has.missing += 1
    else {
      has.count += 1
      has.bytes += file.size
      if (!isLinked) copied.push(file)
    }
  }
  const neededBytes = copied.reduce((sum, { size }) => sum + sizeOnDisk(size), spareBytes)
  if (copied.length > 0 && (await diskSpace(to)).freeBytes < neededBytes) throw new NoRoomForFilesError()
  for (const { id } of copied) await copy(join(from, id), join(to, id))
  await syncFolder(to)
  return has
}

async function linked(id: string, place: string, to: string): Promise<boolean> {
  try {
    await link(join(place, id), join(to, id))
    return true
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? ''
    if (code !== 'ENOENT' && !notLinked.has(code)) throw asNoRoom(error)
    return false
  }
}

/**
 * Reuses the copy in an earlier backup, unless it is truncated or has another header than the node's file. After a key rotation, the
 * replaced keys must not open a new backup. If the node has lost the file, any complete copy serves.
 */
async function linkedToEarlier(
  { id, size }: WantedFile,
  locations: readonly string[],
  { from, to }: { from: string; to: string },
): Promise<boolean> {
  if (locations.length === 0) return false
  const own = await storedHead(join(from, id))
  for (const place of locations) {
    const earlier = await storedHead(join(place, id))
    const isUsable = earlier?.bytes === sizeOnDisk(size) && (own === null || own.head.equals(earlier.head))
    if (isUsable && (await linked(id, place, to))) return true
  }
  return false
}

/** The header and length of a stored file; null: it cannot be read. */
export async function storedHead(path: string): Promise<{ head: Buffer; bytes: number } | null> {
  try {
    await using file = await open(path, 'r')
    const { buffer, bytesRead } = await file.read(Buffer.alloc(headBytes), 0, headBytes, 0)
    return { head: buffer.subarray(0, bytesRead), bytes: (await file.stat()).size }
  } catch {
    return null
  }
}

/** Under its name it is whole: the next backup may link it. */
async function copy(from: string, to: string): Promise<void> {
  const temporary = `${to}.tmp`
  try {
    await using source = await open(from, 'r')
    await using target = await open(temporary, 'wx', 0o600)
    const chunk = Buffer.allocUnsafeSlow(flushBytes)
    for (;;) {
      const { bytesRead } = await source.read(chunk, 0, chunk.length)
      if (bytesRead === 0) break
      await target.writeFile(chunk.subarray(0, bytesRead))
      await target.datasync()
    }
    await rename(temporary, to)
  } catch (error) {
    throw asNoRoom(error)
  }
}

function asNoRoom(error: unknown): unknown {
  const { code } = error as NodeJS.ErrnoException
  return code === 'ENOSPC' || code === 'EDQUOT' ? new NoRoomForFilesError('', { cause: error }) : error
}

/** What files came with a backup; null: it was made without them, or they stayed elsewhere. */
export function contentOf(path: string, { about, filesIndex }: BackupHead): BackupContent | null {
  const { files = null } = about
  return files === null || files.count === 0 || filesIndex !== null || existsSync(filesFolder(path))
    ? files
    : null
}

/** The files that came with a backup, by id; null: there are none with it. @throws BackupError `unsound` */
export async function filesOf(path: string, head: BackupHead): Promise<Map<string, Place> | null> {
  return head.filesIndex === null ? await filesBeside(path) : await filesBehind(path, head, head.filesIndex)
}

/** The header and size of each file in the folder beside a backup; none if the backup carries its files. */
export async function* linkedFiles(path: string): AsyncGenerator<{ head: Buffer; bytes: number }> {
  if ((await readHead(path)).filesIndex !== null) return
  for (const place of (await filesBeside(path))?.values() ?? []) {
    const stored = await storedHead(place.path)
    if (stored !== null) yield stored
  }
}

async function filesBeside(path: string): Promise<Map<string, Place> | null> {
  const folder = filesFolder(path)
  const names = await readdir(folder).catch(() => null)
  if (names === null) return null
  const files = new Map<string, Place>()
  for (const id of names.filter((name) => idPattern.test(name))) {
    const each = join(folder, id)
    files.set(id, { path: each, start: 0, bytes: (await stat(each)).size })
  }
  return files
}

async function filesBehind(
  path: string,
  { content }: BackupHead,
  index: { start: number; end: number },
): Promise<Map<string, Place>> {
  const unsound = new BackupError('unsound', `${basename(path)} cannot be used: its file list is invalid.`)
  if (index.end - index.start > backupBounds.indexBytes) throw unsound
  const chunks: Buffer[] = []
  if (index.end > index.start)
    for await (const chunk of createReadStream(path, { start: index.start, end: index.end - 1 }))
      chunks.push(chunk as Buffer)
  const { data } = indexSchema.safeParse(parseJson(Buffer.concat(chunks).toString('utf8')))
  let start = content.end + trailerBytes
  const files = new Map<string, Place>()
  for (const [id, bytes] of data ?? []) {
    files.set(id, { path, start, bytes })
    start += bytes
  }
  if (data === undefined || start !== index.start) throw unsound
  return files
}

/** A backup and its files as one file, in its order. */
export async function wholeBackup(path: string, head: BackupHead): Promise<(Place | Buffer)[]> {
  const alone: Place = { path, start: 0, bytes: head.bytes }
  const files = head.filesIndex === null ? await filesBeside(path) : null
  if (files === null) return [alone]
  const index = Buffer.from(JSON.stringify([...files].map(([id, { bytes }]) => [id, bytes])))
  return [alone, ...files.values(), index, Buffer.from(filesTrailer(head.bytes, index.length))]
}

const lengthOf = (part: Place | Buffer): number => (Buffer.isBuffer(part) ? part.length : part.bytes)
export const lengthOfAll = (parts: readonly (Place | Buffer)[]): number =>
  parts.reduce((sum, part) => sum + lengthOf(part), 0)

/** Bytes from `start` up to, not with, `end` of what the parts are together. */
export async function* readParts(
  parts: readonly (Place | Buffer)[],
  {
    start = 0,
    end = Number.POSITIVE_INFINITY,
    chunkBytes = backupBounds.chunkBytes,
  }: { start?: number; end?: number; chunkBytes?: number } = {},
): AsyncGenerator<Buffer> {
  let at = 0
  for (const part of parts) {
    const [from, to] = [Math.max(0, start - at), Math.min(lengthOf(part), end - at)]
    at += lengthOf(part)
    if (from >= to) continue
    if (Buffer.isBuffer(part)) yield part.subarray(from, to)
    else {
      // Root reads them too, for a stick: no link leads it elsewhere.
      await using file = await open(part.path, constants.O_RDONLY | constants.O_NOFOLLOW)
      const range = { start: part.start + from, end: part.start + to - 1 }
      let got = 0
      for await (const chunk of file.createReadStream({
        ...range,
        highWaterMark: chunkBytes,
        autoClose: false,
      })) {
        got += (chunk as Buffer).length
        yield chunk as Buffer
      }
      if (got < to - from) throw new Error(`${part.path} was truncated`)
    }
  }
}

const isFile = (path: string): Promise<boolean> =>
  stat(path).then(
    (each) => each.isFile(),
    () => false,
  )
