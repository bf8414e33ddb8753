/**
 * Makes small files durable together, as a database does with its changes. 1 A file was written to its place, which the disk takes when it
 * likes; here it is written once more, behind those that came with it, and one flush is for all of them · 2 two logs take turns: while one
 * fills, the files of the other are flushed in their places, by then mostly without any work, and it is emptied · 3 after a power cut files
 * are put back as they stand in the logs.
 *
 * A record is the length of the file (4 bytes), a CRC-32 of its id and content (4), its id (56, filled up with zeros), and the file as it lies
 * on the disk. Without an id it counts no more.
 */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { syncFolder } from '../../../platform/files.ts'
import { freeBytes } from '../../../platform/free-bytes.ts'
import { Turns } from '../../../platform/turns.ts'
import { headBytes } from '../../../trust/age-format.ts'
import { datasync, flushBytes, readExactly, writeAll } from './segment-file.ts'

const logNames = ['first', 'second']
/** A log is full when it has so much: what comes in a busy minute. */
const logBytes = 128 * 1024 * 1024
/** A log grows in such steps: to flush what changes no length takes half the time. */
const stepBytes = 2 * 1024 * 1024
/** When nothing came for so long the logs are emptied: what people delete shall be gone from them too, ms. */
const restMs = 60_000
/** Files that are flushed in their places at once. */
const flushFiles = 16
const recordHeadBytes = 64
const idAt = 8

export interface LoggedFile {
  id: string
  /** What lies on the disk, in memory of its own, which is freed. */
  pieces: readonly Uint8Array[]
}

interface Waiting extends LoggedFile {
  resolve: () => void
  reject: (error: unknown) => void
}

/** Whether there are files in the logs, as after a power cut. */
export const hasFiles = (logFolder: string): boolean =>
  logNames.some((name) => (statSync(join(logFolder, name), { throwIfNoEntry: false })?.size ?? 0) > 0)

/** What is in the logs when the thread ends stays there for the next time. */
export class FileLog {
  readonly #folder: string
  readonly #fullBytes: number
  /** The one that fills, and the other. */
  readonly #logs: [Log, Log]
  readonly #waiting: Waiting[] = []
  /** One writes at a time. Those who wait are as many as uploads. */
  readonly #turns = new Turns(Number.POSITIVE_INFINITY)
  readonly #rest: NodeJS.Timeout

  private constructor(folder: string, logFolder: string, fullBytes: number) {
    this.#folder = folder
    this.#fullBytes = fullBytes
    const [first = '', second = ''] = logNames.map((name) => join(logFolder, name))
    this.#logs = [new Log(first, folder), new Log(second, folder)]
    this.#rest = setTimeout(() => void this.settle().catch(() => {}), restMs).unref()
  }

  /**
   * Puts back what a power cut took.
   * @param folder where files have their places
   * @param logFolder where the logs lie
   * @param fullBytes what one of them has when it is full
   */
  static async open(folder: string, logFolder: string, fullBytes = logBytes): Promise<FileLog> {
    const log = new FileLog(folder, logFolder, fullBytes)
    await syncFolder(logFolder)
    return log
  }

  /** Ends when a file that was written to its place is on the disk. @throws the system's error */
  add(file: LoggedFile): Promise<void> {
    this.#rest.refresh()
    return new Promise((resolve, reject) => {
      this.#waiting.push({ ...file, resolve, reject })
      // Whose turn it is writes for all that wait; the others find nothing left.
      void this.#write()
    })
  }

  /** Flushes all files in their places and empties the logs. @throws the system's error; what could not be flushed stays in them */
  async settle(): Promise<void> {
    using _ = await this.#turns.take('log')
    for (const log of this.#logs) await log.empty(this.#folder)
  }

  /** The file was deleted, and is not put back any more. */
  forget(id: string): void {
    for (const log of this.#logs) log.forget(id)
  }

  async #write(): Promise<void> {
    using _ = await this.#turns.take('log')
    const files = this.#taken()
    if (files.length === 0) return
    try {
      const log = await this.#withRoom()
      await log.append(files)
      for (const { resolve } of files) resolve()
    } catch (error) {
      for (const { reject } of files) reject(error)
    }
  }

  /** Those that wait, as far as one flush takes them. */
  #taken(): Waiting[] {
    let bytes = 0
    let count = 0
    for (; count < this.#waiting.length && bytes < flushBytes; count += 1)
      bytes += lengthOf(this.#waiting[count]!.pieces)
    return this.#waiting.splice(0, count)
  }

  async #withRoom(): Promise<Log> {
    const [log, other] = this.#logs
    // It shall be empty by the time that it is needed.
    if (log.bytes > this.#fullBytes / 2) other.empty(this.#folder).catch(() => {})
    if (log.bytes < this.#fullBytes) return log
    await other.empty(this.#folder)
    this.#logs.reverse()
    return other
  }
}

class Log {
  /** Where the next record begins. */
  bytes = 0
  readonly #fd: number
  /** Of the file, with the room behind the last record. */
  #size: number
  /** Files that may be nowhere else on the disk, each with the place of its record. */
  readonly #positions = new Map<string, number>()
  #emptying: Promise<void> | null = null

  constructor(path: string, folder: string) {
    this.#fd = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600)
    this.#size = fstatSync(this.#fd).size
    this.#putBack(folder)
  }

  async append(files: readonly LoggedFile[]): Promise<void> {
    const pieces: Uint8Array[] = []
    const positions: [id: string, place: number][] = []
    let end = this.bytes
    for (const file of files) {
      positions.push([file.id, end])
      pieces.push(headOf(file), ...file.pieces)
      end += recordHeadBytes + lengthOf(file.pieces)
    }
    while (this.#size < end) this.#grow()
    writeAll(this.#fd, pieces, this.bytes)
    for (const piece of pieces) freeBytes(piece)
    await datasync(this.#fd)
    for (const [id, place] of positions) this.#positions.set(id, place)
    this.bytes = end
  }

  #grow(): void {
    const room = Buffer.alloc(stepBytes)
    writeAll(this.#fd, [room], this.#size)
    freeBytes(room)
    this.#size += stepBytes
  }

  forget(id: string): void {
    const place = this.#positions.get(id)
    if (place === undefined) return
    this.#positions.delete(id)
    writeAll(this.#fd, [Buffer.alloc(recordHeadBytes - idAt)], place + idAt)
  }

  /** Nothing may be appended meanwhile. */
  empty(folder: string): Promise<void> {
    this.#emptying ??= this.#empty(folder).finally(() => {
      this.#emptying = null
    })
    return this.#emptying
  }

  async #empty(folder: string): Promise<void> {
    if (this.#size === 0) return
    const ids = [...this.#positions.keys()]
    for (let at = 0; at < ids.length; at += flushFiles)
      await Promise.all(ids.slice(at, at + flushFiles).map((id) => flushFile(join(folder, id))))
    await syncFolder(folder)
    ftruncateSync(this.#fd, 0)
    this.#positions.clear()
    this.#size = 0
    this.bytes = 0
    await datasync(this.#fd)
  }

  /** The files stay in the log until they are flushed in their places as any others. */
  #putBack(folder: string): void {
    while (this.bytes + recordHeadBytes <= this.#size) {
      const head = readExactly(this.#fd, this.bytes, recordHeadBytes)
      const length = head.readUInt32BE(0)
      const end = this.bytes + recordHeadBytes + length
      if (length === 0 || end > this.#size) return
      const id = head.toString('latin1', idAt).replace(/\0+$/, '')
      if (id !== '') {
        const content = readExactly(this.#fd, this.bytes + recordHeadBytes, length)
        // It was being written when the power cut came, and nobody was told of it.
        if (sumOf(head.subarray(idAt), [content]) !== head.readUInt32BE(4)) return
        putBack(join(folder, id), content)
        freeBytes(content)
        this.#positions.set(id, this.bytes)
      }
      this.bytes = end
    }
  }
}

async function flushFile(path: string): Promise<void> {
  // It was deleted meanwhile.
  if (!existsSync(path)) return
  const fd = openSync(path, constants.O_RDONLY)
  try {
    await datasync(fd)
  } finally {
    closeSync(fd)
  }
}

/**
 * Rewrites lost content in place, because a backup that links to the file lost the same bytes. A linked file that differs only in its
 * header is an intact copy from another node: the backup keeps that inode.
 */
function putBack(path: string, content: Buffer): void {
  if (isLinkedWithOtherHead(path, content)) rmSync(path)
  const fd = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600)
  try {
    const there = readFileSync(fd)
    if (!there.equals(content)) {
      writeAll(fd, [content], 0)
      ftruncateSync(fd, content.length)
    }
    freeBytes(there)
  } finally {
    closeSync(fd)
  }
}

function isLinkedWithOtherHead(path: string, content: Buffer): boolean {
  if ((statSync(path, { throwIfNoEntry: false })?.nlink ?? 0) < 2) return false
  const there = readFileSync(path)
  const isOther = !there.equals(content) && there.subarray(headBytes).equals(content.subarray(headBytes))
  freeBytes(there)
  return isOther
}

const lengthOf = (pieces: readonly Uint8Array[]): number =>
  pieces.reduce((sum, { length }) => sum + length, 0)

const sumOf = (id: Uint8Array, pieces: readonly Uint8Array[]): number =>
  pieces.reduce((sum, piece) => crc32(piece, sum), crc32(id))

function headOf({ id, pieces }: LoggedFile): Buffer {
  const head = Buffer.alloc(recordHeadBytes)
  head.writeUInt32BE(lengthOf(pieces), 0)
  head.write(id, idAt, 'latin1')
  head.writeUInt32BE(sumOf(head.subarray(idAt), pieces), 4)
  return head
}
