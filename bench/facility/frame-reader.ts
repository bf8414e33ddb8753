/** Enough of a payload for `FrameListener.wants` to tell the frame's type. */
const prefixBytes = 16

export interface FrameListener {
  wants(prefix: string, bytes: number): boolean
  frame(opcode: number, text: string): void
}

/**
 * Splits a server's bytes into WebSocket frames (RFC 6455, section 5.2); a node never fragments them. Unwanted payloads are skipped
 * without a copy, and the caller may reuse its buffer.
 */
export class FrameReader {
  readonly #listener: FrameListener
  #rest: Buffer | null = null
  #skipBytes = 0
  #isWanted = false

  constructor(listener: FrameListener) {
    this.#listener = listener
  }

  read(chunk: Buffer): void {
    const bytes = this.#rest === null ? chunk : Buffer.concat([this.#rest, chunk])
    let at = this.#skipBytes
    while (at + 2 <= bytes.length) {
      const short = bytes[at + 1]!
      const start = at + (short < 126 ? 2 : short === 126 ? 4 : 10)
      if (start > bytes.length) break
      const length =
        short < 126 ? short : short === 126 ? bytes.readUInt16BE(at + 2) : bytes.readUInt32BE(at + 6)
      const prefixEnd = start + Math.min(length, prefixBytes)
      if (prefixEnd > bytes.length) break
      this.#isWanted ||= this.#listener.wants(bytes.toString('latin1', start, prefixEnd), length)
      if (this.#isWanted) {
        if (start + length > bytes.length) break
        this.#isWanted = false
        this.#listener.frame(bytes[at]! & 0x0f, bytes.toString('utf8', start, start + length))
      }
      at = start + length
    }
    this.#skipBytes = Math.max(0, at - bytes.length)
    this.#rest = at < bytes.length ? Buffer.from(bytes.subarray(at)) : null
  }
}
