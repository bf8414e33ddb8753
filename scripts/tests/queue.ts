/** One queue for all test runners. It limits how many files run at once, and records their cost. apps/node/test/queue/slot.ts has the protocol. */
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Cost } from '../../apps/node/test/queue/slot.ts'

export interface FileCost extends Cost {
  file: string
  elapsedMs: number
}

export interface QueueOptions {
  slots: number
  /** A free slot goes to the waiting file with the lowest rank. */
  rankOf(file: string): number
  onDone(cost: FileCost): void
}

export class Queue implements Disposable {
  readonly #options: QueueOptions
  readonly #folder = mkdtempSync(join(tmpdir(), 'holdfast-queue-'))
  readonly #server: Server = createServer((socket) => void this.#serve(socket))
  readonly #waiting: { rank: number; start: () => void }[] = []
  #running = 0

  constructor(options: QueueOptions) {
    this.#options = options
    // Tests that drop root's rights still count their starts in this folder.
    chmodSync(this.#folder, 0o755)
    this.#server.listen(this.socketPath)
  }

  get socketPath(): string {
    return join(this.#folder, 'queue.sock')
  }

  /** Runs `work` as soon as a slot is free. */
  async run<Result>(file: string, work: () => Promise<Result>): Promise<Result> {
    await new Promise<void>((start) => {
      this.#waiting.push({ rank: this.#options.rankOf(file), start })
      this.#startNext()
    })
    try {
      return await work()
    } finally {
      this.#running -= 1
      this.#startNext()
    }
  }

  /** Starts the next waiting file even if all slots are taken. */
  startExtra(): void {
    const next = this.#waiting.sort((a, b) => a.rank - b.rank).shift()
    if (next === undefined) return
    this.#running += 1
    next.start()
  }

  #startNext(): void {
    if (this.#running < this.#options.slots) this.startExtra()
  }

  async #serve(socket: Socket): Promise<void> {
    // A worker that crashes is reported by its runner.
    const reader = createInterface({ input: socket }).on('error', () => reader.close())
    const closed = once(reader, 'close').catch(() => {})
    const lines: string[] = []
    reader.on('line', (line) => lines.push(line))
    await Promise.race([once(reader, 'line').catch(() => {}), closed])
    const [file] = lines
    if (file === undefined) return
    await this.run(file, async () => {
      const startedAt = performance.now()
      if (socket.writable) socket.write('\n')
      await closed
      const [, cost] = lines
      if (cost !== undefined)
        this.#options.onDone({ file, elapsedMs: performance.now() - startedAt, ...JSON.parse(cost) })
    })
  }

  [Symbol.dispose](): void {
    this.#server.close()
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
