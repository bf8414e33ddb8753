/**
 * Data folders as `holdfast init` leaves them. It costs as much as the start of a node, so a test gets a copy of the folder
 * that an earlier test of its worker began with. Nodes that are there at the same time never share one: each is a facility of its own.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { uptime } from 'node:os'
import { join } from 'node:path'
import type { Kit } from './node-process.ts'

/** Well below the age at which a node has something to catch up with, such as a checkpoint of its audit log. */
const maxAgeMs = 180_000
/** Large and empty; a node makes it when it starts. */
const ballast = 'ballast'

interface Kept {
  madeAt: number
  kit: Kit
  /** Each folder before what is in it, and without content. */
  entries: { path: string; mode: number; content: Buffer | null }[]
}

export interface FirstFolder {
  kit: Kit
  /** Its node has ended for good, and another one may begin as it did. */
  release(): void
}

export class FirstFolders {
  readonly #initialize: (dataDir: string) => Promise<Kit>
  #free: Kept[] = []

  /** @param initialize runs `holdfast init` */
  constructor(initialize: (dataDir: string) => Promise<Kit>) {
    this.#initialize = initialize
  }

  /** @param dataDir missing or empty */
  async fill(dataDir: string): Promise<FirstFolder> {
    this.#free = this.#free.filter(({ madeAt }) => uptime() * 1000 - madeAt < maxAgeMs)
    const free = this.#free.pop()
    if (free) write(free, dataDir)
    const kept = free ?? read(dataDir, await this.#initialize(dataDir))
    let isReleased = false
    return {
      kit: kept.kit,
      release: () => {
        if (!isReleased) this.#free.push(kept)
        isReleased = true
      },
    }
  }
}

function read(dataDir: string, kit: Kit): Kept {
  const paths = readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).filter((path) => path !== ballast)
  const entries = ['', ...paths.toSorted()].map((path) => {
    const found = statSync(join(dataDir, path))
    const content = found.isDirectory() ? null : readFileSync(join(dataDir, path))
    return { path, mode: found.mode & 0o777, content }
  })
  return { madeAt: uptime() * 1000, kit, entries }
}

function write({ entries }: Kept, dataDir: string): void {
  for (const { path, mode, content } of entries)
    if (content === null) mkdirSync(join(dataDir, path), { recursive: true, mode })
    else writeFileSync(join(dataDir, path), content, { mode })
}
