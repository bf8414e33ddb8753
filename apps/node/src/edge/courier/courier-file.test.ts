import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, expect, test } from 'vitest'
import { createKeyPair } from '../../trust/ca.ts'
import { type CourierHeader, courierKey, openCourier, writeCourier } from './courier-file.ts'

const folder = mkdtempSync(join(tmpdir(), 'holdfast-courier-'))
const file = join(folder, 'courier')
afterAll(() => rmSync(folder, { recursive: true }))

const { privateKey } = createKeyPair()
const key = courierKey(privateKey, 'e_1')
const header: CourierHeader = {
  ...{ holdfastCourier: 1, id: 'f_1', edge: 'e_1', to: 'home' },
  since: { at: 1, index: 7, branch: 'r1' },
}
const sent = Array.from({ length: 5 }, (_, n) => ({ t: 'say', said: [[n, `message ${n}`, 1000 + n]] }))

async function* frames() {
  yield* sent
}

async function read(text: string, keys = [key]): Promise<unknown[]> {
  writeFileSync(file, text)
  const { frames: found } = await openCourier(file, () => keys)
  const all: unknown[] = []
  for await (const frame of found) all.push(frame)
  return all
}

test('what was written comes back to who has the key, also among others', async () => {
  await writeCourier(file, { header, key }, frames())
  const text = readFileSync(file, 'utf8')
  expect(text).not.toContain('message')
  const other = courierKey(privateKey, 'e_2')
  expect(await read(text, [other, key])).toEqual(sent)
  await expect(read(text, [other])).rejects.toThrow('from another facility or was modified')
})

test('a file with another character, another order or no end is refused', async () => {
  await writeCourier(file, { header, key }, frames())
  const text = readFileSync(file, 'utf8')
  const lines = text.trimEnd().split('\n')
  await expect(read(lines.slice(0, -1).join('\n'))).rejects.toThrow('is incomplete')
  await expect(read(lines.with(1, lines[2] ?? '').join('\n'))).rejects.toThrow('was modified')
  await expect(read('')).rejects.toThrow('not a file from holdfast courier export')
  const begin = (lines[0]?.length ?? 0) + 1
  await fc.assert(
    fc.property(fc.integer({ min: begin, max: text.length - 2 }), async (at) => {
      fc.pre(text[at] !== '\n' && text[at + 1] !== '\n')
      const digit = text[at] === 'A' ? 'B' : 'A'
      await expect(read(text.slice(0, at) + digit + text.slice(at + 1))).rejects.toThrow('was modified')
    }),
    { numRuns: 100 },
  )
})
