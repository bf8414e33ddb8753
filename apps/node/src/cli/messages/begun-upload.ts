/** Where the upload of a file was begun, so that the same command goes on with it after it has failed or was killed. */
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync, type Stats, statSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { defaultProfile, profilePaths } from '../profile.ts'

/** Longer than any upload takes, ms. */
const keptMs = 30 * 24 * 3600_000

/** A note beside the profiles. One that cannot be read or written only makes an upload begin again. */
export class BegunUpload {
  /** Of the upload that an earlier command has left. */
  readonly address: string | undefined
  readonly #note: string

  /**
   * @param file what it is like: one that was changed since is another one
   * @param isCleaned whether it is sent without its metadata, and so with other bytes
   */
  constructor(path: string, { size, ino, ctimeMs }: Stats, isCleaned: boolean) {
    const name = createHash('sha256')
      .update([resolve(path), size, ino, ctimeMs, isCleaned].join())
      .digest('hex')
    this.#note = join(dirname(profilePaths(defaultProfile).profile), 'uploads', name)
    const [pid, address] = tried(() => readFileSync(this.#note, 'utf8'))?.split(' ') ?? []
    // Two commands that send the same file at once have an upload each.
    this.address = tried(() => process.kill(Number(pid), 0)) ? undefined : address
  }

  keep(address: string): void {
    const folder = dirname(this.#note)
    tried(() => {
      mkdirSync(folder, { recursive: true, mode: 0o700 })
      writeFileSync(this.#note, `${process.pid} ${address}`, { mode: 0o600 })
      const { mtimeMs: now } = statSync(this.#note)
      for (const name of readdirSync(folder))
        if (now - statSync(join(folder, name)).mtimeMs > keptMs) rmSync(join(folder, name))
    })
  }

  forget(): void {
    tried(() => rmSync(this.#note))
  }
}

function tried<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}
