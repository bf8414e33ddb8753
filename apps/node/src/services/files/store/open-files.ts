import type { KeyObject } from 'node:crypto'
import { lru } from '../../../platform/lru.ts'
import { SegmentFile } from './segment-file.ts'

/** Uploads that stay open between questions; one that is closed loses what it had begun of a segment. */
const maxGrowing = 256
/** Keys of segments that are remembered: what was just sent is read by many, and to find its key costs more than to read it. */
const maxKeys = 10_000

interface Growing {
  file: SegmentFile
  /** Questions that use it now. */
  uses: number
  /** To be closed as soon as nobody uses it. */
  isLeft: boolean
}

/** Opens files by their path. */
export class OpenFiles {
  readonly #identities: () => KeyObject[]
  /** By path, the one used last at the end. */
  readonly #growing = new Map<string, Growing>()
  readonly #keys = lru<string, KeyObject>(maxKeys)

  constructor(identities: () => KeyObject[]) {
    this.#identities = identities
  }

  remember(path: string, key: KeyObject): void {
    this.#keys.set(path, key)
  }

  /** Reads a file that is whole. @throws what opening it throws, and what the work throws */
  async read<T>(path: string, work: (file: SegmentFile) => T | Promise<T>): Promise<T> {
    const file = this.#open(path, false)
    try {
      return await work(file)
    } catch (error) {
      // The next question finds out for itself what is wrong with it.
      this.#keys.delete(path)
      throw error
    } finally {
      await file.close()
    }
  }

  /** Uses an upload, which stays open. @throws the same */
  async grow<T>(path: string, work: (file: SegmentFile) => T | Promise<T>): Promise<T> {
    const growing = this.#growing.get(path) ?? { file: this.#open(path, true), uses: 0, isLeft: false }
    this.#growing.delete(path)
    this.#growing.set(path, growing)
    growing.uses += 1
    try {
      return await work(growing.file)
    } catch (error) {
      this.leave(path)
      throw error
    } finally {
      growing.uses -= 1
      if (growing.isLeft && growing.uses === 0) await growing.file.close()
      this.#trim()
    }
  }

  /** Forgets a file, and closes it once nobody uses it. */
  leave(path: string): void {
    this.#keys.delete(path)
    const growing = this.#growing.get(path)
    if (growing === undefined) return
    this.#growing.delete(path)
    growing.isLeft = true
    if (growing.uses === 0) void growing.file.close()
  }

  leaveAll(): void {
    for (const path of [...this.#growing.keys()]) this.leave(path)
  }

  #open(path: string, isGrowing: boolean): SegmentFile {
    const file = SegmentFile.open(path, this.#keys.get(path) ?? this.#identities(), isGrowing)
    this.remember(path, file.key)
    return file
  }

  #trim(): void {
    for (const [path, { uses }] of this.#growing) {
      if (this.#growing.size <= maxGrowing) return
      if (uses === 0) this.leave(path)
    }
  }
}
