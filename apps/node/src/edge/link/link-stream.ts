import { Duplex } from 'node:stream'

/** So much may be on its way to a reader who has not taken it. */
export const aheadBytes = 256 * 1024

export interface LineStreamOptions {
  /** There is something to send. */
  ready: () => void
  /** No more comes. */
  end: () => void
  /** Nobody reads here any more; `isOver`: both ends had said everything. */
  closed: (isOver: boolean) => void
  /** So many more bytes may come. */
  taken: (bytes: number) => void
}

/** One end of a stream within the line. What is written waits here until the line asks for it. */
export class LinkStream extends Duplex {
  /** By which others see that it goes on. */
  bytesWritten = 0
  readonly #o: LineStreamOptions
  #unsent: Buffer = Buffer.alloc(0)
  #written: (() => void) | null = null
  /** What the other end takes. */
  #room = aheadBytes
  readonly #unread: Buffer[] = []
  /** Bytes that have come, without those that the other end knows to be taken. */
  #open = 0
  #taken = 0
  #isWanted = false
  #hasEnded = false
  #isDeaf = false

  constructor(options: LineStreamOptions) {
    super()
    this.#o = options
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, written: () => void): void {
    if (this.#isDeaf || chunk.length === 0) {
      written()
      return
    }
    this.#unsent = chunk
    this.#written = written
    this.#o.ready()
  }

  override _writev(chunks: { chunk: Buffer }[], written: () => void): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), 'utf8', written)
  }

  override _final(done: () => void): void {
    if (!this.#isDeaf) this.#o.end()
    done()
  }

  override _read(): void {
    this.#isWanted = true
    this.#pass()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#o.closed(this.#hasEnded && this.writableFinished)
    done(error)
  }

  /** How many bytes may leave. */
  get readyBytes(): number {
    return Math.min(this.#unsent.length, this.#room)
  }

  /** Takes so many of them. */
  piece(bytes: number): Buffer {
    const piece = this.#unsent.subarray(0, bytes)
    this.#unsent = this.#unsent.subarray(bytes)
    this.#room -= bytes
    this.bytesWritten += bytes
    if (this.#unsent.length === 0) this.#release()
    return piece
  }

  mayWrite(bytes: number): void {
    this.#room += bytes
    this.#o.ready()
  }

  /** @throws Error when the other end sends more than it may */
  received(data: Buffer): void {
    this.#open += data.length
    if (this.#open > aheadBytes) throw new Error('a link stream exceeded its flow control window')
    this.#unread.push(data)
    this.#pass()
  }

  ended(): void {
    this.#hasEnded = true
    this.#pass()
  }

  /** The other end is gone. What had come before it ended well can still be read. */
  left(): void {
    if (!this.#hasEnded) return void this.destroy()
    this.#isDeaf = true
    this.#unsent = Buffer.alloc(0)
    this.#release()
  }

  #release(): void {
    const written = this.#written
    this.#written = null
    written?.()
  }

  #pass(): void {
    while (this.#isWanted && this.#unread.length > 0) {
      const data = this.#unread.shift()!
      this.#taken += data.length
      this.#isWanted = this.push(data)
    }
    if (this.#hasEnded && this.#unread.length === 0) {
      this.push(null)
    } else if (this.#taken >= aheadBytes / 2) {
      this.#open -= this.#taken
      this.#o.taken(this.#taken)
      this.#taken = 0
    }
  }
}
