/** Bounds-checked reading and writing for the image parsers. */

/** The file is damaged, or needs a feature that is not on the allow-list. */
export class UncleanableError extends Error {}

export function demand(condition: unknown, fault: string): asserts condition {
  if (!condition) throw new UncleanableError(fault)
}

/** One character per byte. `TextDecoder` has no such encoding: its `latin1` is Windows-1252. */
export function latin1(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.length; at += 4096)
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + 4096))
  return text
}

export const startsWith = (bytes: Uint8Array, prefix: string): boolean =>
  latin1(bytes.subarray(0, prefix.length)) === prefix

/** Bytes, a text of one byte per character, or a list of either. */
export type Part = Uint8Array | string | readonly Part[]

export function concat(...parts: Part[]): Uint8Array<ArrayBuffer> {
  const leaves = (parts as unknown[]).flat(Number.POSITIVE_INFINITY) as (Uint8Array | string)[]
  const writer = new Writer(leaves.reduce((sum, leaf) => sum + leaf.length, 0))
  for (const leaf of leaves) writer.write(leaf)
  return writer.bytes
}

/** An unsigned integer of `size` bytes, big-endian. */
export const uint = (value: number, size: number): Uint8Array =>
  Uint8Array.from({ length: size }, (_, at) => Math.floor(value / 256 ** (size - 1 - at)) % 256)

/** Every method throws UncleanableError at the end of the bytes. */
export class Reader {
  at = 0
  readonly #bytes: Uint8Array

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  get left(): number {
    return this.#bytes.length - this.at
  }

  /** @returns the previous position */
  skip(length: number): number {
    demand(length >= 0 && length <= this.left, 'The file is truncated.')
    this.at += length
    return this.at - length
  }

  take(length: number): Uint8Array {
    return this.since(this.skip(length))
  }

  rest(): Uint8Array {
    return this.take(this.left)
  }

  /** The bytes from `start` to the current position. */
  since(start: number): Uint8Array {
    return this.#bytes.subarray(start, this.at)
  }

  text(length: number): string {
    return latin1(this.take(length))
  }

  uint(size: number, isLittleEndian = false): number {
    const start = this.skip(size)
    let value = 0
    for (let at = 0; at < size; at += 1)
      value = value * 256 + (this.#bytes[start + (isLittleEndian ? size - 1 - at : at)] ?? 0)
    return value
  }
}

/** A buffer of fixed capacity, so that a file of millions of tiny chunks needs no more memory than its size. */
export class Writer {
  #length = 0
  readonly #buffer: Uint8Array<ArrayBuffer>

  constructor(capacity: number) {
    this.#buffer = new Uint8Array(capacity)
  }

  /** A view of what was written. */
  get bytes(): Uint8Array<ArrayBuffer> {
    return this.#buffer.subarray(0, this.#length)
  }

  write(...parts: (Uint8Array | string)[]): void {
    for (const part of parts) {
      demand(this.#length + part.length <= this.#buffer.length, 'The result is larger than the file.')
      const bytes = typeof part === 'string' ? Uint8Array.from(part, (each) => each.charCodeAt(0)) : part
      this.#buffer.set(bytes, this.#length)
      this.#length += part.length
    }
  }
}
