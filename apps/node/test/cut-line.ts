import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket, connect as tcp } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

/** A TCP line on loopback that can be cut: at once, or after so many more bytes of either direction. */
export class CutLine implements AsyncDisposable {
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  readonly #target: () => number
  #isCut = false
  #bytesLeft = Number.POSITIVE_INFINITY
  bytes = 0
  /** Bandwidth in each direction, behind an unlimited queue. */
  bytesPerSecond = Number.POSITIVE_INFINITY

  private constructor(target: () => number) {
    this.#target = target
    this.#server = createServer({ noDelay: true }, (near) => this.#accept(near))
  }

  static async open(target: () => number): Promise<CutLine> {
    const line = new CutLine(target)
    line.#server.listen(0, '127.0.0.1')
    await once(line.#server, 'listening')
    return line
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  get isCut(): boolean {
    return this.#isCut
  }

  cut(): void {
    this.#isCut = true
    for (const socket of this.#sockets) socket.resetAndDestroy()
  }

  /** As a cable that is pulled: nothing arrives, and nobody is told. */
  pull(): void {
    this.#isCut = true
    for (const socket of this.#sockets) socket.pause()
  }

  cutAfter(bytes: number): void {
    this.#bytesLeft = bytes
  }

  repair(): void {
    this.#isCut = false
    for (const socket of this.#sockets) socket.resume()
    this.#bytesLeft = Number.POSITIVE_INFINITY
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cut()
    this.#server.close()
    await once(this.#server, 'close')
  }

  #accept(near: Socket): void {
    near.on('error', ignore)
    if (this.#isCut) {
      near.resetAndDestroy()
      return
    }
    const far = tcp({ host: '127.0.0.1', port: this.#target(), noDelay: true })
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#sockets.add(from)
      from.on('error', ignore)
      let queue: Promise<void> | null = null
      from.on('data', (chunk: Buffer) => {
        const ms = (chunk.length / this.bytesPerSecond) * 1000
        if (ms === 0 && queue === null) return this.#pass(to, chunk)
        queue = Promise.resolve(queue).then(async () => {
          if (ms > 0) await sleep(ms)
          this.#pass(to, chunk)
        })
      })
      from.once('close', () => {
        this.#sockets.delete(from)
        to.destroy()
      })
    }
  }

  /** What is beyond the cut does not arrive, in the middle of a frame or not. */
  #pass(to: Socket, chunk: Buffer): void {
    this.bytes += chunk.length
    const passes = chunk.subarray(0, Math.max(0, this.#bytesLeft))
    this.#bytesLeft -= chunk.length
    if (!to.destroyed) to.write(passes, () => this.#bytesLeft <= 0 && this.cut())
  }
}

function ignore(): void {}
