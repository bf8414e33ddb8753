import { HoldfastError } from '@holdfast/api/contract/errors'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { type Attempt, Attempts } from './attempts.ts'

const free = 5
const minuteMs = 60_000
const wrong = () => Promise.reject(new HoldfastError('wrong-credentials', 'wrong'))
const right = () => Promise.resolve('in')
const stranger = (name: string, remote = '10.0.0.1'): Attempt => ({ name, remote, known: null })
const codeOf = (attempt: Promise<unknown>): Promise<string> =>
  attempt.then(
    () => 'in',
    (error: HoldfastError) => error.code,
  )

function setUp() {
  const clock = new TestClock()
  return { clock, attempts: new Attempts(clock, () => free) }
}

test('regression: of many guesses at once only so many are judged, and the right one tells nothing after them', async () => {
  const { attempts } = setUp()
  let judged = 0
  const guess = (answer: () => Promise<unknown>) => () => {
    judged += 1
    return answer()
  }
  const answers = Array.from({ length: 30 }, (_, i) => guess(i === 29 ? right : wrong))
  const codes = await Promise.all(answers.map((answer) => codeOf(attempts.judge(stranger('olga'), answer))))
  expect(judged).toBe(free)
  expect(codes).toEqual([...Array(free).fill('wrong-credentials'), ...Array(30 - free).fill('locked-out')])
})

test('regression: guesses from one address keep nobody out elsewhere', async () => {
  const { attempts, clock } = setUp()
  for (let i = 0; i < 60; i++) {
    await codeOf(attempts.judge(stranger('olga'), wrong))
    clock.advance(minuteMs)
  }
  expect(await codeOf(attempts.judge(stranger('olga'), right))).toBe('locked-out')
  expect(await codeOf(attempts.judge(stranger('olga', '10.0.0.2'), right))).toBe('in')
})

test('guesses from everywhere hold up strangers, and not where the person has signed in before', async () => {
  const { attempts } = setUp()
  for (let i = 0; i < 100; i++) await codeOf(attempts.judge(stranger('olga', `10.0.1.${i}`), wrong))
  const known = { name: 'olga', remote: '10.0.1.7', known: 'her browser' }
  expect(await codeOf(attempts.judge(stranger('olga', '10.9.9.9'), right))).toBe('locked-out')
  expect(await codeOf(attempts.judge(known, right))).toBe('in')
  // Her success forgives her own mistakes only.
  expect(await codeOf(attempts.judge(stranger('olga', '10.9.9.9'), right))).toBe('locked-out')
})

test('a browser that the person has used guesses no better than a stranger', async () => {
  const { attempts } = setUp()
  const known = { name: 'olga', remote: '10.0.1.7', known: 'a stolen browser' }
  for (let i = 0; i < free; i++) expect(await codeOf(attempts.judge(known, wrong))).toBe('wrong-credentials')
  expect(await codeOf(attempts.judge(known, right))).toBe('locked-out')
})

test('regression: an own sign-in does not forgive what the same address got wrong with other names', async () => {
  const { attempts } = setUp()
  const codes: string[] = []
  for (let i = 0; i < 60; i++) {
    codes.push(await codeOf(attempts.judge(stranger(`victim${i}`), wrong)))
    await codeOf(attempts.judge(stranger('mallory'), right))
  }
  expect(codes.filter((code) => code === 'wrong-credentials').length).toBeLessThanOrEqual(20)
})

test('sixty people behind one address sign in at once', async () => {
  const { attempts } = setUp()
  const all = Array.from({ length: 60 }, (_, i) => codeOf(attempts.judge(stranger(`person${i}`), right)))
  expect(new Set(await Promise.all(all))).toEqual(new Set(['in']))
})

test('what fails for another reason than a wrong secret costs nothing', async () => {
  const { attempts } = setUp()
  const busy = () => Promise.reject(new HoldfastError('busy', 'later'))
  for (let i = 0; i < 40; i++) expect(await codeOf(attempts.judge(stranger('olga'), busy))).toBe('busy')
  expect(attempts.waitMs('olga')).toBe(0)
})

test('the wait doubles from half a minute to an hour, and a day without a guess ends it', async () => {
  const { attempts, clock } = setUp()
  const waits: number[] = []
  for (let i = 0; i < 14; i++) {
    expect(await codeOf(attempts.judge(stranger('olga'), wrong))).toBe('wrong-credentials')
    waits.push(attempts.waitMs('olga') / 1000)
    clock.advance(attempts.waitMs('olga'))
  }
  expect(waits).toEqual([0, 0, 0, 0, 30, 60, 120, 240, 480, 960, 1920, 3600, 3600, 3600])
  clock.advance(24 * 60 * minuteMs)
  await codeOf(attempts.judge(stranger('olga'), wrong))
  expect(attempts.waitMs('olga')).toBe(0)
})

test('no wait is shorter than the count of wrong guesses asks for, whatever comes between', async () => {
  const step = fc.record({
    remote: fc.constantFrom('10.0.0.1', '10.0.0.2'),
    name: fc.constantFrom('olga', 'anna'),
    isRight: fc.boolean(),
    passes: fc.integer({ min: 0, max: 2 * minuteMs }),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), async (steps) => {
      const { attempts, clock } = setUp()
      const wrongInRow = new Map<string, { count: number; at: number }>()
      for (const { remote, name, isRight, passes } of steps) {
        const key = `${remote} ${name}`
        const before = wrongInRow.get(key) ?? { count: 0, at: 0 }
        const code = await codeOf(attempts.judge(stranger(name, remote), isRight ? right : wrong))
        const mustWait =
          before.count >= free && clock.monotonic() - before.at < 30_000 * 2 ** (before.count - free)
        if (mustWait) expect(code).not.toMatch(/^(in|wrong-credentials)$/)
        if (code === 'in') wrongInRow.delete(key)
        if (code === 'wrong-credentials')
          wrongInRow.set(key, { count: before.count + 1, at: clock.monotonic() })
        clock.advance(passes)
      }
    }),
  )
})
