/**
 * The node's log on disk: numbered files of JSON lines. Files are never renamed, so a reader's position stays valid.
 *
 * pino-roll 4.0 cannot keep the size limit, because it rotates only when its queue is empty: with a limit of 1 MB, a steady flood
 * of 40 MB ended up in one file. Loading it also measures 40 ms of processor time and 9 MB of resident memory.
 */
import { appendFileSync } from 'node:fs'
import { appendFile, mkdir, readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { diskLevel, diskSpace } from './disk.ts'

export const logFileLimits = {
  fileBytes: 1024 ** 2,
  files: 20,
  lineBytes: 16 * 1024,
  /** Lines waiting for a slow or failing disk. Further lines are dropped and counted. */
  queueBytes: 512 * 1024,
  /** Written while the disk is full: enough to explain the state, without using up the reserve for sign-ins. */
  fullDiskBytes: 64 * 1024,
}
const flushMs = 100
const retryMs = 2000
const shortenedCharacters = 1000

export const logsFolder = (dataDir: string): string => join(dataDir, 'logs')
export const logFile = (folder: string, number: number): string =>
  join(folder, `holdfast-${String(number).padStart(6, '0')}.log`)

/** Oldest first. */
export async function logFileNumbers(folder: string): Promise<number[]> {
  const names = await readdir(folder).catch(() => [])
  return names
    .flatMap((name) => /^holdfast-(\d{6}|[1-9]\d{6,7})\.log$/.exec(name)?.slice(1) ?? [])
    .map(Number)
    .sort((left, right) => left - right)
}

/** Appends lines in the background. No method throws, and `write` never waits for the disk. */
export class LogFiles {
  readonly #limits: typeof logFileLimits
  #folder: string | null = null
  /** Null before the first write and after a failed one. */
  #current: { number: number; bytes: number } | null = null
  readonly #queue: string[] = []
  #queuedBytes = 0
  #dropped = 0
  #fullDiskBytes = 0
  #timer: NodeJS.Timeout | null = null
  #flushed: Promise<void> = Promise.resolve()
  /** Number of queued lines that are being written now. */
  #writing = 0

  constructor(limits = logFileLimits) {
    this.#limits = limits
  }

  /** Call this with the data folder locked. Earlier lines wait in the queue. */
  async open(dataDir: string): Promise<void> {
    this.#folder = logsFolder(dataDir)
    await this.flush()
  }

  /** @param json one line, with its line end */
  write(json: string): void {
    const line = Buffer.byteLength(json) > this.#limits.lineBytes ? shortened(json) : json
    if (this.#queuedBytes + Buffer.byteLength(line) > this.#limits.queueBytes) this.#dropped += 1
    else this.#enqueue(line)
    this.#schedule(flushMs)
  }

  /** Records an error that ends the process. The runtime or the command prints it, so it bypasses the logger. */
  writeFatal(message: string, error: unknown): void {
    const stack = error instanceof Error ? error.stack : String(error)
    this.write(ownLine('fatal', message, { err: { stack } }))
  }

  /** The counterpart of the banner on standard error, which is not stored because it may contain the set-up code. */
  writeStarted(fields: { version: string; url: string }): void {
    this.write(ownLine('info', 'started', fields))
  }

  flush(): Promise<void> {
    this.#flushed = this.#flushed.then(() => this.#drain())
    return this.#flushed
  }

  /** For the process's `exit` event, where asynchronous work no longer runs. */
  flushAtExit(): void {
    const text = this.#queue.splice(this.#writing).join('')
    if (this.#folder === null || this.#current === null || text === '') return
    try {
      appendFileSync(logFile(this.#folder, this.#current.number), text, { mode: 0o600 })
    } catch {
      // Standard error has the same lines.
    }
  }

  #enqueue(line: string): void {
    this.#queue.push(line)
    this.#queuedBytes += Buffer.byteLength(line)
  }

  #schedule(delayMs: number): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = null
      void this.flush()
    }, delayMs).unref()
  }

  async #drain(): Promise<void> {
    const folder = this.#folder
    if (folder === null) return
    try {
      if (this.#current === null) this.#current = await resume(folder)
      if (this.#queue.length === 0) return
      const isFull = diskLevel(await diskSpace(folder), 'ok') === 'full'
      this.#fullDiskBytes = isFull ? this.#fullDiskBytes + this.#queuedBytes : 0
      if (this.#fullDiskBytes > this.#limits.fullDiskBytes) return this.#schedule(retryMs)
      await this.#append(folder, this.#current)
    } catch {
      this.#current = null
      this.#schedule(retryMs)
    } finally {
      this.#writing = 0
    }
  }

  async #append(folder: string, current: { number: number; bytes: number }): Promise<void> {
    if (current.bytes + this.#queuedBytes > this.#limits.fileBytes && current.bytes > 0) {
      const numbers = await logFileNumbers(folder)
      for (const old of numbers.slice(0, 1 - this.#limits.files))
        await rm(logFile(folder, old), { force: true })
      current.number += 1
      current.bytes = 0
    }
    if (this.#dropped > 0) {
      const message = 'log lines were dropped because the disk was full, slow or failing'
      this.#enqueue(ownLine('warn', message, { lines: this.#dropped }))
      this.#dropped = 0
    }
    const bytes = this.#queuedBytes
    this.#writing = this.#queue.length
    await appendFile(logFile(folder, current.number), this.#queue.join(''), { mode: 0o600 })
    this.#queue.splice(0, this.#writing)
    this.#queuedBytes -= bytes
    current.bytes += bytes
  }
}

/** Continues the newest file, so that a restart loop does not rotate its own cause away. */
async function resume(folder: string): Promise<{ number: number; bytes: number }> {
  await mkdir(folder, { mode: 0o700 }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error
  })
  const number = (await logFileNumbers(folder)).at(-1)
  if (number === undefined) return { number: 1, bytes: 0 }
  // A power failure or a failed write may have left half a line.
  await appendFile(logFile(folder, number), '\n')
  return { number, bytes: (await stat(logFile(folder, number))).size }
}

const ownLine = (level: string, msg: string, fields: object): string =>
  `${JSON.stringify({ level, time: new Date().toISOString(), ...fields, msg })}\n`

function shortened(json: string): string {
  const { level, time, msg = '' } = JSON.parse(json) as Record<string, unknown>
  const start = json.slice(0, shortenedCharacters)
  return `${JSON.stringify({ level, time, truncated: start, msg: String(msg).slice(0, shortenedCharacters) })}\n`
}
