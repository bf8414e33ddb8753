import { join } from 'node:path'
import { setImmediate as turn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { repoRoot } from '../source-files.ts'

const { Queue } = await import(join(repoRoot, 'scripts/tests/queue.ts'))

test('files start by rank, and an extra one is not replaced when it ends', async () => {
  using queue = new Queue({ slots: 1, rankOf: Number, onDone: () => {} })
  const ends = new Map<string, () => void>()
  for (const file of ['4', '3', '1', '2'])
    void queue.run(file, () => new Promise<void>((end) => ends.set(file, end)))
  const startedAfter = async (action?: () => void) => {
    action?.()
    await turn()
    return [...ends.keys()].join(' ')
  }
  expect(await startedAfter()).toBe('4')
  expect(await startedAfter(() => queue.startExtra())).toBe('4 1')
  expect(await startedAfter(ends.get('1'))).toBe('4 1')
  expect(await startedAfter(ends.get('4'))).toBe('4 1 2')
})
