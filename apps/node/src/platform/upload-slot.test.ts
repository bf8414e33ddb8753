import { existsSync, mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { UploadSlot } from './upload-slot.ts'

const slotAt = (file: string, beforeChange = () => {}) =>
  new UploadSlot({ file, what: 'bundle', beforeChange })

test('an upload resumes after a restart, and only at its offset', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-slot-'))
  const file = join(folder.path, 'new/upload')
  const id = await slotAt(file).begin(6)
  await slotAt(file).append(id, 0, Buffer.from('hol'))
  const restarted = slotAt(file)
  expect(await restarted.progress(id)).toEqual({ offset: 3, size: 6 })
  await expect(restarted.append(id, 4, Buffer.from('x'))).rejects.toMatchObject({ code: 'conflict' })
  await restarted.append(id, 3, Buffer.from('der'))
  expect(readFileSync(file, 'utf8')).toBe('holder')
  await restarted.cancel(id)
  expect(existsSync(file)).toBe(false)
})

test('the parts of two uploads never mix', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-slot-'))
  const file = join(folder.path, 'upload')
  const slot = slotAt(file)
  const first = await slot.begin(6)
  const [, second] = await Promise.all([slot.append(first, 0, Buffer.from('old')), slot.begin(6)])
  await slot.append(second, 0, Buffer.from('new'))
  for (const late of [slot.append(first, 3, Buffer.from('old')), slot.progress(first), slot.cancel(first)])
    await expect(late).rejects.toMatchObject({ code: 'not-found' })
  expect(readFileSync(file, 'utf8')).toBe('new')
})

test('a refused change leaves the file as it is', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-slot-'))
  const file = join(folder.path, 'upload')
  const id = await slotAt(file).begin(6)
  await slotAt(file).append(id, 0, Buffer.from('hol'))
  const busy = slotAt(file, () => {
    throw new Error('in use')
  })
  for (const change of [busy.begin(1), busy.append(id, 3, Buffer.from('der')), busy.cancel(id)])
    await expect(change).rejects.toThrow('in use')
  expect(readFileSync(file, 'utf8')).toBe('hol')
})
