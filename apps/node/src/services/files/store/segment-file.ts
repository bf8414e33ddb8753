/**
 * One encrypted file, written from the beginning to the end and read from anywhere. How far it has come is its length on the disk;
 * nothing else is written while it grows. What is begun of a segment waits in memory and is sent again only after a restart: on a
 * poor line a connection may carry less than a segment.
 *
 * Reading and writing are done at once, in the thread that asks for them: the system has most of it in memory, and to hand a piece to
 * another thread would cost more. Only flushes are waited for.
 */
import { createHash, type KeyObject } from 'node:crypto'
import {
  closeSync,
  constants,
  fdatasync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  writevSync,
} from 'node:fs'
import { setImmediate as turn } from 'node:timers/promises'
import { promisify } from 'node:util'
import { atomicWriteFile } from '../../../platform/files.ts'
import { freeBytes } from '../../../platform/free-bytes.ts'
import {
  contentKey,
  headBytes,
  isWrappedFor,
  newHead,
  positionOf,
  rewrap,
  seal,
  sealedBytes,
  segmentBytes,
  segmentsOf,
  sizeOnDisk,
  tagBytes,
  unseal,
} from '../../../trust/age-format.ts'
import { replaceWithHead } from './linked-file.ts'

/** Dirty bytes that the system may gather before they are flushed: everybody who stores a message waits until the disk has them. */
export const flushBytes = 2 * 1024 * 1024
/**
 * After a power cut the length may be there and the content not; so much before the end is looked at: what one flush had not
 * finished, what had gathered for the next, and the last write of each.
 */
const doubtfulSegments = Math.ceil((3 * flushBytes) / segmentBytes)

/** A new head that is not in place yet lies beside its file. */
export const headEnding = '.head'
/** Content that is read in one step where all of it is. */
const checkBytes = 16 * segmentBytes
/** Segments whose tags are read before others have their turn. */
const digestSegments = 4096

export const datasync = promisify(fdatasync)
/** Flushes of all files: one after the other, so that no more than one stands before a message. */
let flushes: Promise<unknown> = Promise.resolve()
export function flushInTurn(fd: number): Promise<void> {
  const own = flushes.then(() => datasync(fd))
  flushes = own.catch(() => {})
  return own
}

export class SegmentFile {
  readonly #fd: number
  readonly #key: KeyObject
  /** What is begun of the next segment. */
  #begun = Buffer.alloc(0)
  /** Whole segments that are on the disk; null: not looked yet. */
  #written: number | null = null
  #dirtyBytes = 0
  /** The last flush that was begun. */
  #flushing: Promise<void> = Promise.resolve()
  /** All of it was written and flushed through this. */
  #isFlushed = false

  private constructor(fd: number, key: KeyObject) {
    this.#fd = fd
    this.#key = key
  }

  /** @returns the key of its segments @throws the system's error, EEXIST among them */
  static create(path: string, recipients: readonly string[]): KeyObject {
    const { head, key } = newHead(recipients)
    const fd = openSync(path, 'wx', 0o600)
    try {
      writeAll(fd, [head], 0)
      return key
    } catch (error) {
      rmSync(path)
      throw error
    } finally {
      closeSync(fd)
    }
  }

  /** @param key of its segments, or those that may open its head */
  static open(path: string, key: KeyObject | readonly KeyObject[], isGrowing = false): SegmentFile {
    const fd = openSync(path, isGrowing ? constants.O_RDWR : constants.O_RDONLY)
    try {
      return new SegmentFile(fd, 'type' in key ? key : contentKey(readExactly(fd, 0, headBytes), key))
    } catch (error) {
      closeSync(fd)
      throw error
    }
  }

  /**
   * Wraps the key for other recipients; the content stays as it is. A file that a backup links to is copied.
   * @returns false when it was wrapped for them already
   * @throws as `replaceWithHead`
   */
  static async rewrap(
    path: string,
    identities: readonly KeyObject[],
    recipients: readonly string[],
    signal?: AbortSignal,
  ): Promise<boolean> {
    const fd = openSync(path, 'r')
    let head: Buffer
    try {
      head = readExactly(fd, 0, headBytes)
    } finally {
      closeSync(fd)
    }
    if (isWrappedFor(head, recipients)) return false
    const newer = rewrap(head, identities, recipients)
    if (statSync(path).nlink > 1) await replaceWithHead(path, newer, signal)
    else {
      await atomicWriteFile(path + headEnding, newer)
      await SegmentFile.finishRewrap(path, signal)
    }
    return true
  }

  /** A power cut may leave half of a new head; the whole one lies beside the file until it is in place. */
  static async finishRewrap(path: string, signal?: AbortSignal): Promise<void> {
    try {
      const head = readFileSync(path + headEnding)
      const fd = openSync(path, constants.O_RDWR)
      try {
        // A backup may have linked the file since the new head was saved.
        if (fstatSync(fd).nlink > 1) await replaceWithHead(path, head, signal)
        else {
          writeAll(fd, [head], 0)
          await datasync(fd)
        }
      } finally {
        closeSync(fd)
      }
    } catch (error) {
      // The file was deleted meanwhile.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    }
    rmSync(path + headEnding)
  }

  /** Whether one of the keys opens it. */
  static isFor(path: string, identities: readonly KeyObject[]): boolean {
    try {
      void SegmentFile.open(path, identities).close()
      return true
    } catch {
      return false
    }
  }

  get key(): KeyObject {
    return this.#key
  }

  /** Whether every byte is what the digest stands for. */
  async isSound(size: number, digest: string): Promise<boolean> {
    try {
      if ((await this.digest(size)) !== digest) return false
      for await (const _ of this.#all(size));
      return true
    } catch {
      return false
    }
  }

  /** SHA-256 of the content, base64. @throws as `read` */
  async sha256(size: number): Promise<string> {
    const hash = createHash('sha256')
    for await (const content of this.#all(size)) hash.update(content)
    return hash.digest('base64')
  }

  async *#all(size: number): AsyncGenerator<Buffer> {
    for (let at = 0; at < size || at === 0; at += checkBytes) {
      const content = this.read(size, at, Math.min(size, at + checkBytes))
      yield content
      freeBytes(content)
      // Others have their turn.
      await turn()
    }
  }

  async close(): Promise<void> {
    await this.#flushing.catch(() => {})
    closeSync(this.#fd)
  }

  /** Bytes of content that are kept, of `size` in the end. */
  offset(size: number): number {
    const written = this.#whole(size)
    return written === segmentsOf(size) ? size : written * segmentBytes + this.#begun.length
  }

  /**
   * Writes on. What fills a segment is on its way to the disk when this returns; the rest waits here.
   * @returns the new offset
   * @throws RangeError when there is more than `size`
   */
  async append(size: number, bytes: Uint8Array): Promise<number> {
    const end = this.offset(size) + bytes.length
    if (end > size) throw new RangeError('the data exceeds the declared size')
    const first = this.#whole(size)
    if (first === segmentsOf(size)) return size
    const sealed = this.#seal(first, bytes, end === size)
    if (sealed.length > 0) await this.#write(sealed, first, end === size)
    return this.offset(size)
  }

  /** Content from `start` up to, not with, `end`. @throws when a segment is not what was written */
  read(size: number, start: number, end: number): Buffer {
    const first = Math.floor(start / segmentBytes)
    const until = Math.min(Math.ceil(end / segmentBytes), segmentsOf(size))
    const sealed = readExactly(
      this.#fd,
      positionOf(first),
      Math.min(positionOf(until), sizeOnDisk(size)) - positionOf(first),
    )
    const segment = (i: number) =>
      this.#open(size, first + i, sealed.subarray(i * sealedBytes, (i + 1) * sealedBytes))
    // Either way in memory of its own, which can be given to another thread.
    let content: Buffer
    if (until - first === 1) content = segment(0)
    else {
      content = Buffer.allocUnsafeSlow(sealed.length - (until - first) * tagBytes)
      for (let i = 0; i < until - first; i += 1) {
        const opened = segment(i)
        content.set(opened, i * segmentBytes)
        freeBytes(opened)
      }
    }
    freeBytes(sealed)
    return content.subarray(start - first * segmentBytes, end - first * segmentBytes)
  }

  /** SHA-256 of all tags, hex: with the key it stands for the whole content. */
  async digest(size: number): Promise<string> {
    const hash = createHash('sha256')
    const tag = Buffer.alloc(tagBytes)
    for (let segment = 0; segment < segmentsOf(size); segment += 1) {
      const end = Math.min(positionOf(segment + 1), sizeOnDisk(size))
      if (readSync(this.#fd, tag, 0, tagBytes, end - tagBytes) < tagBytes) throw cutOff()
      hash.update(tag)
      if (segment % digestSegments === digestSegments - 1) await turn()
    }
    return hash.digest('hex')
  }

  /** All that was written is on the disk. */
  async flush(): Promise<void> {
    await this.#flushing
    if (!this.#isFlushed) await datasync(this.#fd)
  }

  #open(size: number, segment: number, sealed: Uint8Array): Buffer {
    return unseal(this.#key, segment, segment === segmentsOf(size) - 1, sealed)
  }

  /** Segments that are whole with these bytes; what is left of them waits. @param isEnd the file ends with them */
  #seal(first: number, bytes: Uint8Array, isEnd: boolean): Buffer[] {
    const sealed: Buffer[] = []
    let at = 0
    for (let segment = first; ; segment += 1) {
      const part = bytes.subarray(at, at + segmentBytes - this.#begun.length)
      at += part.length
      const isLast = isEnd && at === bytes.length
      const content = this.#begun.length === 0 ? part : Buffer.concat([this.#begun, part])
      if (content.length < segmentBytes && !isLast) {
        // The memory of the caller is used again.
        this.#begun = Buffer.from(content)
        return sealed
      }
      sealed.push(...seal(this.#key, segment, isLast, content))
      this.#begun = Buffer.alloc(0)
      if (isLast) return sealed
    }
  }

  async #write(sealed: Buffer[], first: number, isDone: boolean): Promise<void> {
    // Until it is there it counts as not written.
    writeAll(this.#fd, sealed, positionOf(first))
    for (const piece of sealed) freeBytes(piece)
    this.#written = first + sealed.length / 2
    this.#dirtyBytes += (sealed.length / 2) * segmentBytes
    if (this.#dirtyBytes < flushBytes && !isDone) return
    this.#dirtyBytes = 0
    // The next part is written while the system flushes; a flush that failed is told by the next one.
    await this.#flushing
    this.#flushing = flushInTurn(this.#fd)
    this.#flushing.catch(() => {})
    if (!isDone) return
    await this.#flushing
    this.#isFlushed = true
  }

  /** Whole segments, cut at the first that a power cut left without its content. */
  #whole(size: number): number {
    if (this.#written !== null) return this.#written
    const { size: onDisk } = fstatSync(this.#fd)
    const all = segmentsOf(size)
    const there =
      onDisk >= sizeOnDisk(size) ? all : Math.max(0, Math.floor((onDisk - headBytes) / sealedBytes))
    let whole = Math.max(0, Math.min(there, all) - doubtfulSegments)
    while (whole < there && this.#isSound(size, whole)) whole += 1
    if (whole < all) ftruncateSync(this.#fd, positionOf(whole))
    this.#written = whole
    return whole
  }

  #isSound(size: number, segment: number): boolean {
    const end = Math.min(positionOf(segment + 1), sizeOnDisk(size))
    try {
      this.#open(size, segment, readExactly(this.#fd, positionOf(segment), end - positionOf(segment)))
      return true
    } catch {
      return false
    }
  }
}

export function readExactly(fd: number, position: number, length: number): Buffer {
  const buffer = Buffer.allocUnsafeSlow(length)
  for (let at = 0; at < length;) {
    const bytesRead = readSync(fd, buffer, at, length - at, position + at)
    if (bytesRead === 0) throw cutOff()
    at += bytesRead
  }
  return buffer
}

/** The system may take less than it is given, as when the disk is nearly full. */
export function writeAll(fd: number, buffers: readonly Uint8Array[], position: number): void {
  const length = buffers.reduce((sum, { length }) => sum + length, 0)
  let at = writevSync(fd, buffers, position)
  if (at === length) return
  const all = Buffer.concat(buffers)
  while (at < length) at += writevSync(fd, [all.subarray(at)], position + at)
}

const cutOff = () => new Error('the file is truncated')
