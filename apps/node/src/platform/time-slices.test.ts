import { setImmediate as nextRound } from 'node:timers/promises'
import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { TestClock } from '../trust/clock-fixture.ts'
import { busyRound, expeditedSliceMs, maxRestingPieces, sliceMs, TimeSlices } from './time-slices.ts'

/** Slices by a clock that only work moves on, and what was done, by whose work it was. */
function start() {
  const clock = new TestClock()
  const slices = new TimeSlices(clock)
  const done: string[] = []
  const work = (owner: string, count: number, ofSlice: number, rest = () => 0) =>
    slices.each(
      owner,
      Array.from({ length: count }, (_, i) => i),
      () => {
        clock.advance(ofSlice * sliceMs)
        done.push(owner)
      },
      { done: () => void done.push(`${owner}.`), rest },
    )
  return { clock, slices, done, work, text: () => done.splice(0).join('') }
}

/** Rests end when the test lets time pass; a round follows. */
function fakeRests() {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  return async (ms: number) => {
    vi.advanceTimersByTime(ms)
    await nextRound()
  }
}

test('what is short is done at once, and what is long in slices, between which others are served', async () => {
  const { work, text } = start()
  work('a', 6, 0.5)
  work('b', 1, 0.5)
  expect(text()).toBe('aabb.')
  await nextRound()
  work('b', 1, 0.5)
  expect(text()).toBe('aabb.')
  await nextRound()
  expect(text()).toBe('aaa.')
})

test('a long round earns more slices, but only 1 turn for each owner', async () => {
  const { clock, slices, work, done, text } = start()
  for (const owner of 'ab') work(owner, 10, 1)
  for (let i = 0; i < 5; i++) void slices.turn('c').then(() => done.push('c'))
  clock.advance((6 * sliceMs) / busyRound.share)
  await nextRound()
  expect(text()).toBe('abcababc')
  await nextRound()
  expect(text()).toBe('a')
})

test('expedited owners take turns at a longer slice, beside the others and only until their queue is empty', async () => {
  const { slices, work, text } = start()
  const long = expeditedSliceMs / sliceMs
  for (const owner of 'abcd') work(owner, 3, 1)
  for (const owner of 'xy') {
    work(owner, long + 2, 1)
    slices.expedite(owner)
  }
  expect(text()).toBe('abcdxy')
  for (const round of [`a${'x'.repeat(long)}`, `b${'y'.repeat(long)}`, 'cxx.', 'dyy.']) {
    await nextRound()
    expect(text()).toBe(round)
  }
  work('x', 3, 1)
  await nextRound()
  expect(text()).toBe('xaa.')
})

test('somebody’s work on many connections has no more slices than on one', async () => {
  const { work, text } = start()
  for (let i = 0; i < 4; i++) work('a', 1, 0.5)
  expect(text()).toBe('aa.aa.')
  await nextRound()
  expect(text()).toBe('aa.aa.')
})

test('the first call of each is made at once, and in each round one of those that wait, by turns', async () => {
  const { slices, done } = start()
  const call = (owner: string) => void slices.turn(owner).then(() => done.push(owner))
  for (const owner of ['a', 'a', 'a', 'b', 'b']) call(owner)
  const counts = []
  for (let i = 0; i < 4; i++) {
    await nextRound()
    counts.push(done.splice(0).toSorted().join(''))
  }
  expect(counts.join()).toBe('aab,b,a,')
})

test('what must not be overtaken is finished at once', async () => {
  const { slices, work, text } = start()
  work('a', 5, 1)
  work('b', 3, 1)
  slices.finish('a')
  slices.finish('nobody')
  expect(text()).toBe('abaaaaa.')
  await nextRound()
  await nextRound()
  expect(text()).toBe('bbb.')
})

test('who rests has nothing done meanwhile, also not what comes later, and holds up nobody', async () => {
  const pass = fakeRests()
  const { slices, done, work, text } = start()
  const rests = [0, 20, 0, 30]
  work('a', 4, 0, () => rests.shift() ?? 0)
  work('b', 1, 0)
  await pass(19)
  expect(text()).toBe('aabb.')
  await pass(1)
  expect(text()).toBe('aaa.')
  void slices.turn('a').then(() => done.push('call'))
  await pass(29)
  expect(text()).toBe('')
  await pass(1)
  expect(text()).toBe('call')
})

test('regression: what waits does not grow without end while its owner rests', async () => {
  const pass = fakeRests()
  const { done, work } = start()
  const rest = vi.fn(() => 20)
  for (let i = 0; i < 10; i++) work('a', maxRestingPieces, 0, rest)
  await pass(20)
  expect(done.filter((each) => each === 'a')).toHaveLength(9 * maxRestingPieces)
  // What was done without a rest is not owed later.
  expect(rest).toHaveBeenCalledTimes(2)
})

test('whatever comes, all of it is done, in its owner’s order, and everybody who waits has a slice in each turn', async () => {
  const step = fc.record({
    owner: fc.constantFrom('a', 'b', 'c'),
    count: fc.integer({ min: 0, max: 12 }),
    pieceMs: fc.constantFrom(0, 0.1, 0.7, 3),
    rounds: fc.integer({ min: 0, max: 2 }),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), async (steps) => {
      const { clock, slices } = start()
      const waiting: Record<string, number[]> = { a: [], b: [], c: [] }
      /** Rounds since each had something done, while something waited. */
      const idle: Record<string, number> = { a: 0, b: 0, c: 0 }
      let no = 0
      let roundEndedAt = clock.monotonic()
      const round = async () => {
        for (const owner of 'abc') idle[owner] = waiting[owner]?.length === 0 ? 0 : (idle[owner] ?? 0) + 1
        const before = clock.monotonic()
        await nextRound()
        // A round has 1 slice, or more after a busy one. Each slice may overrun by its last piece.
        const earned = Math.floor(((before - roundEndedAt) * busyRound.share) / sliceMs)
        roundEndedAt = clock.monotonic()
        expect(roundEndedAt - before).toBeLessThan(Math.max(1, earned) * (sliceMs + 3))
        expect(Math.max(...Object.values(idle))).toBeLessThanOrEqual(3)
      }
      for (const { owner, count, pieceMs, rounds } of steps) {
        const items = Array.from({ length: count }, () => no++)
        waiting[owner]?.push(...items)
        slices.each(owner, items, (item) => {
          clock.advance(pieceMs)
          idle[owner] = 0
          expect(waiting[owner]?.shift()).toBe(item)
        })
        for (let i = 0; i < rounds; i++) await round()
      }
      while (Object.values(waiting).some((items) => items.length > 0)) await round()
    }),
  )
})

test('however its owners rest, all work is done, in their order', async () => {
  const pass = fakeRests()
  const step = fc.record({
    owner: fc.constantFrom('a', 'b'),
    rests: fc.array(fc.constantFrom(0, 0, 5, 20), { maxLength: 6 }),
    pieceMs: fc.constantFrom(0, 0.3, 3),
    isFinished: fc.boolean(),
    thenMs: fc.constantFrom(0, 5, 30),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), async (steps) => {
      const { clock, slices } = start()
      const given = { a: [] as number[], b: [] as number[] }
      const done = { a: [] as number[], b: [] as number[] }
      let no = 0
      for (const { owner, rests, pieceMs, isFinished, thenMs } of steps) {
        const items = rests.map(() => no++)
        given[owner].push(...items)
        const left = [...rests]
        const work = (item: number) => {
          clock.advance(pieceMs)
          done[owner].push(item)
        }
        slices.each(owner, items, work, { rest: () => left.shift() ?? 0 })
        if (isFinished) slices.finish(owner)
        if (thenMs > 0) await pass(thenMs)
      }
      for (let i = 0; i <= no + steps.length; i++) await pass(20)
      expect(done).toEqual(given)
    }),
  )
})
