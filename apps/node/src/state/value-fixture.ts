/** The few names and values that commands of property tests share, so that they meet. */
import * as fc from 'fast-check'
import { idOf } from './machine-fixture.ts'

export const channels = 4
export const retentionMs = 1_000_000
export const pick = (prefix: string, count: number) =>
  fc.integer({ min: 1, max: count }).map((n) => idOf(prefix, n))
export const line = fc.constantFrom('', 'a', 'Ä', '😀', 'x'.repeat(200))
export const hash = fc.constantFrom('t1', 't2', 't3', 't4', 't5')
export const byId = (id: fc.Arbitrary<string>) => fc.record({ id })
export const nodeId = fc.constantFrom('n_1', 'n_2', 'n_3')
export const authority = fc.constantFrom('aa'.repeat(32), 'bb'.repeat(32))
export const channelId = pick('c', channels)
