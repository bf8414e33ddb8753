import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket, connect as tcp } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

/** A TCP line on loopback that can be cut: at once, or after so many more bytes of either direction. */
export class CutLine implements AsyncDisposable {
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  readonly #target: () => number
  #isCut = false
  /** Connections that wait for the repair; null: they are reset instead. */
  #held: Socket[] | null = null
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
    for (const socket of [...this.#sockets, ...(this.#held ?? [])]) socket.resetAndDestroy()
    this.#held = null
  }

  /** As `cut`, but new connections wait for the repair, so the client has no backoff to wait for afterwards. */
  hold(): void {
    this.cut()
    this.#held = []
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
    for (const near of this.#held ?? []) if (!near.destroyed) this.#accept(near)
    this.#held = null
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cut()
    this.#server.close()
    await once(this.#server, 'close')
  }

  #accept(near: Socket): void {
    near.on('error', ignore)
    if (this.#isCut) {
      if (this.#held) this.#held.push(near)
      else near.resetAndDestroy()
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
