import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, statfsSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** A small disk of its own (tmpfs(5)) that a test can fill. Mounting it takes root. */
export class Volume implements Disposable {
  readonly path: string
  /** A folder on it that only its owner can enter, as a data folder has to be. */
  readonly dataDir: string
  readonly #filler: string
  #fillerBytes = 0

  /**
   * @param path where it is mounted; made, and removed with it
   * @param inodes files that it can have; by default as many as anybody needs
   */
  constructor(path: string, mebibytes: number, inodes = 0) {
    this.path = path
    this.dataDir = join(path, 'data')
    this.#filler = join(path, 'filler')
    mkdirSync(path, { recursive: true })
    try {
      const words = [
        '-t',
        'tmpfs',
        '-o',
        `size=${mebibytes}m${inodes === 0 ? '' : `,nr_inodes=${inodes}`}`,
        'holdfast-test',
        path,
      ]
      execFileSync('mount', words, { stdio: 'pipe' })
    } catch (error) {
      rmSync(path, { recursive: true })
      throw new Error(`A small volume could not be mounted; run this test as root: ${error}`)
    }
    mkdirSync(this.dataDir, { mode: 0o700 })
  }

  /** Takes all but this much of the volume; the last of it while others may be writing. */
  fill(leftBytes: number): void {
    const ballast = join(this.dataDir, 'ballast')
    const ballastBytes = statSync(ballast, { throwIfNoEntry: false })?.size ?? 0
    for (;;) {
      const { bavail, bsize } = statfsSync(this.path)
      // A node that notices the full disk meanwhile frees its reserve, which is not the filler's to take.
      const overBytes = bavail * bsize - leftBytes - (existsSync(ballast) ? 0 : ballastBytes)
      if (overBytes <= 0) return
      const offset = String(this.#fillerBytes)
      // Half at a time: if a node writes meanwhile, a request for all free space fails and is undone.
      const length = Math.ceil(overBytes / 2 / bsize) * bsize
      // Allocates without writing: a test would wait for the zeros of a large volume.
      const words = ['--offset', offset, '--length', String(length), this.#filler]
      try {
        execFileSync('fallocate', words, { stdio: 'pipe' })
        this.#fillerBytes += length
      } catch (error) {
        // Somebody else took some of it in the meantime: less is tried.
        if (!String(error).includes('No space left')) throw error
      }
    }
  }

  /** Takes all but so many of the files that the volume can have. */
  fillFiles(left: number): void {
    mkdirSync(`${this.#filler}s`, { recursive: true })
    for (let n = statfsSync(this.path).ffree - left; n > 0; n -= 1)
      writeFileSync(join(`${this.#filler}s`, String(n)), '')
  }

  /** Gives back what `fill` and `fillFiles` took. */
  clear(): void {
    if (this.#fillerBytes > 0) truncateSync(this.#filler, 0)
    this.#fillerBytes = 0
    rmSync(`${this.#filler}s`, { recursive: true, force: true })
  }

  [Symbol.dispose](): void {
    execFileSync('umount', ['--lazy', this.path])
    rmSync(this.path, { recursive: true })
  }
}
