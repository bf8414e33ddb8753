import { finished, type Readable } from 'node:stream'
import { limits } from '@holdfast/api/contract/limits'
import { freeBytes } from '../../../platform/free-bytes.ts'

/** Content is handed to the thread in parts of so many bytes, and read in them. */
export const partBytes = limits.wholeFileBytes

/**
 * Gathers the small pieces of a stream, which it uses up, into larger parts. What was gathered when the stream breaks off is given, and then
 * its error. A part lies in memory that the threads share, and two take turns: one is used no longer when the next but one is asked for.
 * @param expected bytes that are still to come, as far as is known
 */
export async function* inParts(source: Readable, expected = partBytes): AsyncGenerator<Uint8Array> {
  const length = Math.max(1, Math.min(partBytes, expected))
  const newPart = () => new Uint8Array(new SharedArrayBuffer(length))
  let part: Uint8Array = newPart()
  let other: Uint8Array | null = null
  let filled = 0
  let isOver = false
  let failure: Error | null = null
  let goOn = () => {}
  // A promise for each of the pieces, of which a gigabyte has 65,000, would cost as much as all else here.
  const take = (piece: Uint8Array) => {
    const taken = Math.min(length - filled, piece.length)
    part.set(taken < piece.length ? piece.subarray(0, taken) : piece, filled)
    filled += taken
    if (taken === piece.length) freeBytes(piece)
    if (filled < length) return
    source.pause()
    if (taken < piece.length) source.unshift(piece.subarray(taken))
    goOn()
  }
  const forget = finished(source, { writable: false }, (error) => {
    isOver = true
    failure = error ?? null
    goOn()
  })
  source.on('data', take)
  try {
    for (;;) {
      if (!isOver) {
        const more = new Promise<void>((resolve) => {
          goOn = resolve
        })
        source.resume()
        await more
      }
      if (filled < length) break
      yield part
      ;[part, other] = [other ?? newPart(), part]
      filled = 0
    }
    if (filled > 0) yield part.subarray(0, filled)
    if (failure !== null) throw failure
  } finally {
    forget()
    source.off('data', take)
    // Refused in the middle: the answer waits for the rest.
    source.pause()
  }
}

/**
 * The content of a small file, in memory of its own; less when the stream ends before.
 * @returns null when more comes than that
 * @throws the stream's error
 */
export function inOne(source: Readable, size: number): Promise<Uint8Array | null> {
  const whole = Buffer.allocUnsafeSlow(size)
  let filled = 0
  return new Promise((resolve, reject) => {
    const end = (settle: () => void) => {
      forget()
      source.off('data', take)
      source.pause()
      settle()
    }
    const take = (piece: Uint8Array) => {
      if (filled + piece.length > size) return end(() => resolve(null))
      whole.set(piece, filled)
      filled += piece.length
      freeBytes(piece)
    }
    const forget = finished(source, { writable: false }, (error) =>
      end(() => (error ? reject(error) : resolve(whole.subarray(0, filled)))),
    )
    source.on('data', take).resume()
  })
}
