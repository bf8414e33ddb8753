import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import type { Holds } from '../../data/holds.ts'
import type { NodeValues } from '../../data/node-values.ts'
import { createLogger } from '../../platform/logger.ts'
import { LaterGeneration } from './later-generation.ts'

/** A node of generation 2 that knows two others; `restart` keeps what it wrote. */
function testNode() {
  const members = new Map([
    ['n_1', 'node1'],
    ['n_2', 'node2'],
  ])
  const stored = new Map<string, unknown>()
  const held = new Map<string, string>()
  const start = (generation = '2-aa') =>
    new LaterGeneration({
      generation,
      nameOf: (id) => members.get(id) ?? null,
      holds: {
        set: (code: string, reason: string) => void held.set(code, reason),
        release: (code: string) => void held.delete(code),
      } as unknown as Holds,
      values: {
        read: (key: string) => (stored.has(key) ? { value: stored.get(key), writtenAt: 0 } : null),
        note: (key: string, value: unknown) => void stored.set(key, value),
        forget: (key: string) => void stored.delete(key),
      } as unknown as NodeValues,
      logger: createLogger({ level: 'silent' }),
    })
  return { members, start, reason: () => held.get('generation') ?? null }
}

test('a later generation of a member holds changes back, over a restart, until that member is removed', () => {
  const { members, start, reason } = testNode()
  const node = start()
  node.heard('1-bb', 'n_1')
  node.heard('2-bb', 'n_1')
  node.heard('999-aaaaaaaaaaaa', 'n_stranger')
  expect(reason()).toBeNull()
  node.heard('3-cc', 'n_1')
  expect(inEnglish(reason() ?? '')).toContain('holdfast cluster remove node1')
  const again = start()
  again.look()
  expect(reason()).not.toBeNull()
  members.delete('n_1')
  again.look()
  expect(reason()).toBeNull()
})

test('a node that was recovered itself since goes on', () => {
  const { start, reason } = testNode()
  start().heard('3-cc', 'n_1')
  start('3-dd').look()
  expect(reason()).toBeNull()
})

test('the member that said so can be removed, and counts again when it was not', async () => {
  const { start, reason } = testNode()
  const node = start()
  node.heard('3-cc', 'n_1')
  await expect(
    node.whileRemoving('n_1', async () => {
      node.heard('3-cc', 'n_1')
      expect(reason()).toBeNull()
      throw new Error('no majority')
    }),
  ).rejects.toThrow('no majority')
  node.heard('3-cc', 'n_1')
  expect(reason()).not.toBeNull()
})
