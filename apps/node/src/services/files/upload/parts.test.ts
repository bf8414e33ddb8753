import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { inOne, inParts, partBytes } from './parts.ts'

function pieces(content: Buffer, length: number, failure?: Error): Readable {
  return Readable.from(
    (async function* () {
      for (let at = 0; at < content.length; at += length) yield content.subarray(at, at + length)
      // Once the others were read: a stream that fails forgets what it still has.
      await new Promise((resolve) => setImmediate(resolve))
      if (failure) throw failure
    })(),
  )
}

test('a part stays as it is while the next one is gathered', async () => {
  const content = randomBytes(3 * partBytes + 5)
  const taken: Buffer[] = []
  let before: Uint8Array | null = null
  for await (const part of inParts(pieces(content, 60_000))) {
    if (before !== null) taken.push(Buffer.from(before))
    before = part
  }
  taken.push(Buffer.from(before ?? []))
  expect(taken.map(({ length }) => length)).toEqual([partBytes, partBytes, partBytes, 5])
  expect(Buffer.concat(taken).equals(content)).toBe(true)
})

test('more than was expected comes all the same', async () => {
  const content = randomBytes(25)
  const taken: Buffer[] = []
  for await (const part of inParts(pieces(content, 7), 10)) taken.push(Buffer.from(part))
  expect(Buffer.concat(taken).equals(content)).toBe(true)
})

test('what a broken source gave comes before its error', async () => {
  const parts = inParts(pieces(Buffer.from('begun'), 2, new Error('cut')))
  expect(Buffer.from((await parts.next()).value ?? []).toString()).toBe('begun')
  await expect(parts.next()).rejects.toThrow('cut')
})

test('a small file comes in one, and one that is shorter or longer than announced is told apart', async () => {
  const content = randomBytes(100_000)
  const whole = await inOne(pieces(content, 16_384).pause(), content.length)
  expect(Buffer.from(whole ?? []).equals(content)).toBe(true)
  expect((await inOne(pieces(content, 16_384), content.length + 5))?.length).toBe(content.length)
  expect(await inOne(pieces(content, 16_384), content.length - 1)).toBeNull()
  await expect(inOne(pieces(content, 16_384, new Error('cut')), content.length + 5)).rejects.toThrow('cut')
})
