import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { FairQueue } from './fair-queue.ts'

interface Item {
  who: string
  no: number
  size: number
}

const everything = { items: Number.POSITIVE_INFINITY, size: Number.POSITIVE_INFINITY }

function filled(counts: Readonly<Record<string, number>>): FairQueue<Item> {
  const queue = new FairQueue<Item>(({ size }) => size)
  for (const [who, count] of Object.entries(counts))
    for (let no = 0; no < count; no++) queue.push(who, { who, no, size: 1 })
  return queue
}

test('the one item of somebody is taken in the first turn, however many another one has', () => {
  const queue = filled({ loud: 5000, quiet: 1, other: 2 })
  const names = queue.take({ items: 5, size: 100 }).map(({ who }) => who)
  expect(names).toEqual(['loud', 'quiet', 'other', 'loud', 'other'])
  expect([queue.length, queue.of('loud'), queue.of('quiet')]).toEqual([4998, 4998, 0])
})

test('a turn goes on where the last one ended', () => {
  const queue = filled({ a: 9, b: 9, c: 9 })
  const taken = Array.from({ length: 6 }, () =>
    queue
      .take({ items: 2, size: 100 })
      .map(({ who }) => who)
      .join(''),
  )
  expect(taken).toEqual(['ab', 'ca', 'bc', 'ab', 'ca', 'bc'])
})

test('an item above the bound is taken alone', () => {
  const queue = new FairQueue<Item>(({ size }) => size)
  for (const size of [3, 50, 1]) queue.push('a', { who: 'a', no: size, size })
  const sizes = () => queue.take({ items: 10, size: 10 }).map(({ size }) => size)
  expect([sizes(), sizes(), sizes(), sizes()]).toEqual([[3], [50], [1], []])
})

test('whatever comes and goes, each item leaves once, in its order, and nobody is left out of a turn', async () => {
  const push = fc.record({
    who: fc.constantFrom('a', 'b', 'c', 'd'),
    count: fc.integer({ min: 1, max: 1500 }),
  })
  const take = fc.record({ items: fc.integer({ min: 1, max: 40 }), size: fc.integer({ min: 1, max: 200 }) })
  const step = fc.oneof(push, take)
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const queue = new FairQueue<Item>(({ size }) => size)
      /** The model: what waits of each. */
      const waiting = new Map<string, Item[]>()
      const check = (items: readonly Item[]) => {
        const names = [...waiting.keys()].filter((who) => waiting.get(who)?.length)
        const counts = names.map((who) => [items.filter((item) => item.who === who).length, who] as const)
        expect(items.filter((item) => waiting.get(item.who)?.shift() !== item)).toEqual([])
        // Those who still have something got as many turns as anybody, or one less.
        const most = Math.max(0, ...counts.map(([count]) => count))
        for (const [count, who] of counts)
          if (waiting.get(who)?.length) expect(count).toBeGreaterThanOrEqual(most - 1)
        const left = [...waiting.values()].flat()
        expect([queue.length, queue.size]).toEqual([
          left.length,
          left.reduce((sum, { size }) => sum + size, 0),
        ])
      }
      let no = 0
      for (const each of steps) {
        if ('who' in each) {
          const own = waiting.get(each.who) ?? []
          waiting.set(each.who, own)
          for (let i = 0; i < each.count; i++) {
            const item = { who: each.who, no: no++, size: (no % 7) + 1 }
            queue.push(each.who, item)
            own.push(item)
          }
        } else {
          const items = queue.take(each)
          expect(items.length).toBeLessThanOrEqual(each.items)
          if (items.length > 1)
            expect(items.reduce((sum, { size }) => sum + size, 0)).toBeLessThanOrEqual(each.size)
          check(items)
        }
      }
      check(queue.take(everything))
      expect(queue.length).toBe(0)
    }),
    { numRuns: 60 },
  )
})
