/**
 * A Bloom filter of the most common leaked passwords. Its false positive rate is about 1 in 1,000, and negligible for long passwords,
 * which are usually generated, including by this product. common-passwords.md names the source of the list.
 */
import { createHash } from 'node:crypto'
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'

const file = new URL('./common-passwords.bin', import.meta.url)
/** The number of bits per password. 10 is optimal for a false positive rate of 1 in 1,000; the few long passwords get more. */
const bitsOf = (password: string): number => (password.length > longCharacters ? 30 : 10)
const longCharacters = 18

/** The normalized form in which passwords are compared. */
export const commonForm = (password: string): string => password.normalize('NFKC').toLowerCase()

/** The positions of a password's bits in a filter of size `bits`. */
export function positionsOf(password: string, bits: number): number[] {
  const text = commonForm(password)
  const digest = createHash('sha256').update(text).digest()
  const [first, step] = [digest.readUInt32LE(0), digest.readUInt32LE(4)]
  return Array.from({ length: bitsOf(text) }, (_, i) => (first + i * step) % bits)
}

/** Whether any of the texts is among the commonest leaked passwords. A few bytes of the file are read for each. */
export function isCommonPassword(...texts: readonly string[]): boolean {
  const filter = openSync(file, 'r')
  try {
    const bits = fstatSync(filter).size * 8
    const byte = new Uint8Array(1)
    const has = (place: number): boolean => {
      readSync(filter, byte, 0, 1, place >> 3)
      return ((byte[0] ?? 0) & (1 << (place & 7))) !== 0
    }
    return texts.some((text) => positionsOf(text, bits).every(has))
  } finally {
    closeSync(filter)
  }
}
