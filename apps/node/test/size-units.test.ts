import { expect, test } from 'vitest'
import { textFiles } from './source-files.ts'

test('sizes have one unit in all that people read: 1 KB has 1024 bytes', () => {
  const found = textFiles()
    // Benchmarks distinguish the two systems of units, and sfdisk has its own.
    .filter(({ path }) => !path.startsWith('bench/') && path !== 'appliance/image/disk.mjs')
    .filter(({ text }) => /\b[KMGT]iB\b/.test(text))
  expect(found.map(({ path }) => path)).toEqual([])
})
