import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { paceMs, receiveFile } from './receive-file.ts'

test('a file that breaks off goes on behind what came', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-receive-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'f_1.part')
  const content = randomBytes(5_000_000)
  async function* from(start: number, cutAt = content.length) {
    for (let at = start; at < cutAt; at += 60_000) yield content.subarray(at, Math.min(at + 60_000, cutAt))
    if (cutAt < content.length) throw new Error('cut')
  }
  await expect(receiveFile(from(0, 3_000_000), path, true)).rejects.toThrow('cut')
  expect(readFileSync(path)).toHaveLength(3_000_000)
  await receiveFile(from(3_000_000), path, true)
  expect(readFileSync(path).equals(content)).toBe(true)
})

test('what nobody waits for takes its time', () => {
  const bytes = 200 * 1024 * 1024
  expect([0, 500, 2000, 9000].map((tookMs) => paceMs(bytes, tookMs))).toEqual([2000, 1500, 0, 0])
})
