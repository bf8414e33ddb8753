/**
 * Small maps that survive a crash. They are read in memory and written to an append-only file, so the main thread never waits for the disk.
 * A line is a JSON array of changes, `[TABLE, KEY, VALUE]`, in which null deletes. The changes of one event loop turn share a line, and are
 * therefore atomic.
 */
import { appendFile, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import * as z from 'zod'
import { atomicWriteFile, ensureDir } from '../../../../platform/files.ts'
import { parseJson } from '../../../../platform/parse-json.ts'

/** The file is rewritten when it has doubled, and has grown by at least this many characters. */
const minGrowth = 4 * 1024 * 1024
const lineSchema = z.array(z.tuple([z.string(), z.string(), z.unknown()]))

type Changes = z.infer<typeof lineSchema>
/** Converts the stored changes. It returns the same list if they have today's format. */
export type Upgrade = (changes: Changes) => Changes

export interface Table<T> {
  /** The least recently written first. */
  readonly rows: ReadonlyMap<string, T>
  set(key: string, value: T | null): void
}

export class Journal {
  readonly #file: string
  readonly #tables = new Map<string, { schema: z.ZodType; rows: Map<string, unknown> }>()
  readonly #changes = new Map<string, unknown[]>()
  #latestWrite = Promise.resolve()
  #isScheduled = false
  /** After a crash or a failed write, the file may end with a partial line. */
  #needsRewrite = true
  #hasFailed = false
  #baseLength = 0
  #growth = 0
  /** The file may still have the content of a deleted row. */
  #hasDeleted = false

  constructor(file: string) {
    this.#file = file
  }

  /** Declare every table before `load`. */
  table<T>(name: string, schema: z.ZodType<T>): Table<T> {
    const rows = new Map<string, T>()
    this.#tables.set(name, { schema, rows })
    const set = (key: string, value: T | null) => {
      put(rows, key, value)
      this.#hasDeleted ||= value === null
      // The next `flush` rewrites the whole file.
      if (this.#hasFailed) return
      this.#changes.set(`${name} ${key}`, [name, key, value])
      this.#schedule()
    }
    return { rows, set }
  }

  /** @returns the number of damaged records. A partial last line is none, because its write was never confirmed. */
  async load(upgrade: Upgrade = (changes) => changes): Promise<number> {
    const text = await readFile(this.#file, 'utf8').catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return ''
      throw error
    })
    this.#growth = text.length
    this.#hasDeleted = text !== ''
    const lines = text
      .split('\n')
      .slice(0, -1)
      .map((line) => lineSchema.safeParse(parseJson(line)).data)
    let damaged = lines.filter((line) => line === undefined).length
    const stored = lines.flatMap((line) => line ?? [])
    const changes = upgrade(stored)
    for (const [name, key, value] of changes) {
      const table = this.#tables.get(name)
      const parsed = value === null ? null : table?.schema.safeParse(value).data
      if (table === undefined || parsed === undefined) damaged += 1
      else put(table.rows, key, parsed)
    }
    // The first write replaces the whole file.
    if (changes !== stored) this.#schedule()
    return damaged
  }

  /** Resolves when all changes are on disk. Retries a failed write. */
  flush(): Promise<void> {
    if (this.#hasFailed) this.#schedule()
    return this.#latestWrite
  }

  /** Like `flush`, without a retry. */
  isOnDisk(): Promise<boolean> {
    return this.#latestWrite.then(
      () => true,
      () => false,
    )
  }

  /** Removes deleted rows from the file. */
  async compact(): Promise<void> {
    await this.flush()
    if (!this.#hasDeleted) return
    this.#hasDeleted = false
    this.#needsRewrite = true
    this.#schedule()
    await this.#latestWrite
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    const write = () => this.#write()
    this.#latestWrite = this.#latestWrite.then(write, write)
    this.#latestWrite.catch(() => {
      this.#hasFailed = true
      this.#needsRewrite = true
    })
  }

  async #write(): Promise<void> {
    await nextTurn()
    const changes = [...this.#changes.values()]
    const isRewrite = this.#needsRewrite || this.#growth > Math.max(minGrowth, this.#baseLength)
    this.#changes.clear()
    this.#isScheduled = false
    this.#needsRewrite = false
    this.#hasFailed = false
    if (!isRewrite) {
      const line = lineOf(changes)
      this.#growth += line.length
      return await appendFile(this.#file, line, { flush: true, mode: 0o600 })
    }
    const text = [...this.#tables]
      .flatMap(([name, { rows }]) => [...rows].map((row) => lineOf([[name, ...row]])))
      .join('')
    await ensureDir(dirname(this.#file))
    await atomicWriteFile(this.#file, text)
    this.#baseLength = text.length
    this.#growth = 0
  }
}

const lineOf = (changes: unknown[]): string => `${JSON.stringify(changes)}\n`

function put<T>(rows: Map<string, T>, key: string, value: T | null): void {
  rows.delete(key)
  if (value !== null) rows.set(key, value)
}
