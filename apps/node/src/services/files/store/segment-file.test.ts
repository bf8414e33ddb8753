import { randomBytes } from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Decrypter, generateX25519Identity, identityToRecipient } from 'age-encryption'
import * as fc from 'fast-check'
import { afterAll, expect, test } from 'vitest'
import { identityOf, positionOf, segmentBytes, sizeOnDisk } from '../../../trust/age-format.ts'
import { headEnding, SegmentFile } from './segment-file.ts'

const folder = mkdtempSync(join(tmpdir(), 'holdfast-files-'))
afterAll(() => rmSync(folder, { recursive: true }))

const [secret, paper, other] = await Promise.all([1, 2, 3].map(() => generateX25519Identity()))
const recipients = await Promise.all([secret, paper].map((each) => identityToRecipient(each as string)))
const keys = [identityOf(secret as string)]
const content = randomBytes(4 * segmentBytes + 100)
let made = 0

async function newFile(): Promise<string> {
  made += 1
  const path = join(folder, String(made))
  await SegmentFile.create(path, recipients)
  return path
}

async function written(bytes: Buffer): Promise<string> {
  const path = await newFile()
  const file = await SegmentFile.open(path, keys, true)
  await file.append(bytes.length, bytes)
  await file.close()
  return path
}

const sizes = fc.constantFrom(
  0,
  1,
  segmentBytes - 1,
  segmentBytes,
  segmentBytes + 1,
  3 * segmentBytes,
  content.length,
)

test('what is written in pieces of any length, with restarts in between, is read from anywhere', async () => {
  await fc.assert(
    fc.property(
      sizes,
      fc.array(fc.tuple(fc.integer({ min: 1, max: 2 * segmentBytes }), fc.boolean()), {
        minLength: 8,
        maxLength: 8,
      }),
      fc.tuple(fc.nat(content.length), fc.nat(content.length)),
      async (size, pieces, [a, b]) => {
        const bytes = content.subarray(0, size)
        const path = await newFile()
        let file = await SegmentFile.open(path, keys, true)
        for (let i = 0, at = 0; i === 0 || at < size; i += 1) {
          const [length, restarts] = pieces[i % pieces.length] as [number, boolean]
          expect(await file.append(size, bytes.subarray(at, at + length))).toBe(Math.min(size, at + length))
          if (restarts && i < pieces.length) {
            await file.close()
            file = await SegmentFile.open(path, keys, true)
          }
          at = await file.offset(size)
        }
        const [start, end] = [Math.min(a, b, size), Math.min(Math.max(a, b), size)]
        expect((await file.read(size, start, end)).equals(bytes.subarray(start, end))).toBe(true)
        await file.close()
        expect(readFileSync(path)).toHaveLength(sizeOnDisk(size))
      },
    ),
    { numRuns: 40 },
  )
})

test('age opens a file with the key of the facility and with the one on paper', async () => {
  for (const bytes of [Buffer.alloc(0), content])
    for (const identity of [secret, paper]) {
      const decrypter = new Decrypter()
      decrypter.addIdentity(identity as string)
      const plain = await decrypter.decrypt(readFileSync(await written(bytes)))
      expect(Buffer.from(plain).equals(bytes)).toBe(true)
    }
})

test('after a power cut an upload goes on before the first segment that the disk does not have', async () => {
  const path = await newFile()
  const file = await SegmentFile.open(path, keys, true)
  await file.append(content.length, content.subarray(0, 3 * segmentBytes))
  await file.close()
  // The length was stored, and the content of the last segment was not.
  const bytes = readFileSync(path)
  bytes.fill(0, positionOf(2))
  writeFileSync(path, bytes)
  const later = await SegmentFile.open(path, keys, true)
  expect(await later.offset(content.length)).toBe(2 * segmentBytes)
  await later.append(content.length, content.subarray(2 * segmentBytes))
  expect((await later.read(content.length, 0, content.length)).equals(content)).toBe(true)
  await later.close()
})

test('a byte that changed, a cut end and segments in another order are found', async () => {
  const path = await written(content)
  const file = await SegmentFile.open(path, keys)
  const digest = await file.digest(content.length)
  await file.close()
  const damage = async (change: (bytes: Buffer) => void) => {
    const copy = `${path}.damaged`
    copyFileSync(path, copy)
    const bytes = readFileSync(copy)
    change(bytes)
    writeFileSync(copy, bytes)
    const damaged = await SegmentFile.open(copy, keys)
    await using _ = { [Symbol.asyncDispose]: () => damaged.close() }
    expect(() => damaged.read(content.length, 0, content.length)).toThrow()
    return damaged.digest(content.length)
  }
  await damage((bytes) => bytes.writeUInt8(bytes.readUInt8(positionOf(1) + 7) ^ 1, positionOf(1) + 7))
  const swapped = await damage((bytes) => {
    const first = Buffer.from(bytes.subarray(positionOf(0), positionOf(1)))
    bytes.copyWithin(positionOf(0), positionOf(1), positionOf(2))
    first.copy(bytes, positionOf(1))
  })
  expect(swapped).not.toBe(digest)
  truncateSync(path, sizeOnDisk(content.length) - 1)
  const cut = await SegmentFile.open(path, keys)
  expect(() => cut.read(content.length, 0, content.length)).toThrow('the file is truncated')
  await cut.close()
})

test('a new key changes the head only, also when the power goes while it is written', async () => {
  const path = await written(content)
  const before = readFileSync(path)
  const next = await identityToRecipient(other as string)
  expect(await SegmentFile.rewrap(path, keys, [next])).toBe(true)
  expect(await SegmentFile.rewrap(path, [identityOf(other as string)], [next])).toBe(false)
  expect(() => SegmentFile.open(path, keys)).toThrow('no key of this facility')
  const after = readFileSync(path)
  expect(after.subarray(positionOf(0)).equals(before.subarray(positionOf(0)))).toBe(true)
  // Half of the new head over the old one, and the whole one beside it.
  writeFileSync(path, Buffer.concat([after.subarray(0, 512), before.subarray(512)]))
  writeFileSync(path + headEnding, after.subarray(0, positionOf(0)))
  await SegmentFile.finishRewrap(path)
  expect(existsSync(path + headEnding)).toBe(false)
  const file = await SegmentFile.open(path, [identityOf(other as string)])
  expect((await file.read(content.length, 0, content.length)).equals(content)).toBe(true)
  await file.close()
})
