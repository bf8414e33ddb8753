import { readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { writeLargeExport } from '../../../../../test/import/export-builder.ts'
import type { StageProgress } from '../staged-export.ts'
import { stageExport } from './stage-export.ts'
import { stagingFile } from './staging-database.ts'
import { plant, scratchFolder } from './staging-fixture.ts'

test('the database is private, and is reused until it is damaged or the file changes', async () => {
  const folder = scratchFolder()
  const builder = plant().post('ops', 'ann', 'one')
  const file = await builder.writeJsonl(join(scratchFolder(), 'export'))
  const stage = async () => {
    const progress: StageProgress[] = []
    const staged = await stageExport({ file, folder, onProgress: (each) => progress.push(each) })
    staged.close()
    return { messages: staged.totals.messages, progress: progress.at(-1) }
  }
  const { size } = statSync(file)
  writeFileSync(`${stagingFile(folder)}.partial`, 'left by a killed node')
  expect(await stage()).toEqual({
    messages: 1,
    progress: { phase: 'sorting', readBytes: size, totalBytes: size },
  })
  expect(readdirSync(folder)).toEqual(['staging.db'])
  expect(statSync(stagingFile(folder)).mode & 0o777).toBe(0o600)
  expect(await stage()).toEqual({ messages: 1, progress: undefined })
  await builder.post('ops', 'ann', 'two').writeJsonl(file)
  expect((await stage()).messages).toBe(2)
  writeFileSync(stagingFile(folder), 'damaged')
  expect((await stage()).messages).toBe(2)
})

test('a refusal crosses the thread boundary and leaves no file', async () => {
  const [folder, file] = [scratchFolder(), join(scratchFolder(), 'export')]
  writeFileSync(file, plant().jsonl().slice(0, -9))
  await expect(stageExport({ file, folder })).rejects.toMatchObject({
    name: 'HoldfastError',
    code: 'bad-request',
  })
  expect(readdirSync(folder)).toEqual([])
})

test('cancelling stops the thread and leaves no file', async () => {
  const folder = scratchFolder()
  const file = await writeLargeExport(join(scratchFolder(), 'export'), { messages: 30_000 })
  const cancel = new AbortController()
  const staging = stageExport({ file, folder, signal: cancel.signal, onProgress: () => cancel.abort('stop') })
  await expect(staging).rejects.toBe('stop')
  expect(readdirSync(folder)).toEqual([])
})
