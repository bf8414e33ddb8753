import { setImmediate as nextTurn } from 'node:timers/promises'
import { shares as atOnce } from '@holdfast/api/contract/budgets'
import { expect, test } from 'vitest'
import { createLogger } from '../../platform/logger.ts'
import { TestClock } from '../../trust/clock-fixture.ts'
import { Budgets } from './budgets.ts'
import { LineShares, type Question, underWay } from './line-shares.ts'

const hour = 1_000_000

function line(hourBytes: number | null) {
  const bound = { hourBytes }
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 20 })
  return {
    clock,
    bound,
    shares: new LineShares({ budgets, countsAddresses: true, hourBytes: () => bound.hourBytes }),
  }
}

test.each([
  ['one address', ['10.0.0.1'], 0.1],
  ['many addresses', Array.from({ length: 20 }, (_, i) => `10.0.0.${i}`), 0.4],
  ['a proxy on this machine', ['127.0.0.1'], 0.4],
])('%s without a session at full speed: only a part of an hour is used', async (_, addresses, part) => {
  const { clock, shares } = line(hour)
  let bytes = 0
  for (let minute = 0; minute <= 60; minute++) {
    for (const address of addresses)
      for (;;) {
        using question = await shares.ask(address, { bytes: 500 }).catch(() => null)
        if (question === null) break
        question.takes(1000)
        bytes += 1000
      }
    clock.advance(60_000)
  }
  expect(bytes / hour).toBeCloseTo(part, 2)
})

test('what turns out to be asked by a member is theirs, until they are over their share', async () => {
  const { shares } = line(hour)
  const signIn = async (personId: string) => {
    using question = await shares.ask('10.0.0.1', { bytes: hour * 0.06 })
    question.passTo(personId)
  }
  for (let i = 0; i < 100; i++) await signIn(`p_${i}`)
  for (let i = 0; i < 3; i++) await signIn('p_again')
  await expect(signIn('p_again')).rejects.toMatchObject({ code: 'rate-limited' })
})

test('one person at full speed, even a service, gets half of an hour by all ways together', () => {
  const { clock, shares } = line(hour)
  let bytes = 0
  const carries = shares.call('p_1', { use: 'call', bytes: 0 })
  for (let minute = 0; minute <= 60; minute++) {
    while (carries(100)) bytes += 100
    for (const isUrgent of [false, true])
      for (; shares.entryRefusal('p_1', isUrgent) === null; bytes += 100)
        shares.entryTakes('p_1', isUrgent, 100)
    clock.advance(60_000)
  }
  expect(bytes / hour).toBeCloseTo(0.5, 2)
})

test('regression: who has written far beyond a small bound goes on when it is raised', () => {
  const { shares, bound } = line(10_000)
  const waits = () => [false, true].map((isUrgent) => shares.entryRefusal('p_1', isUrgent) !== null)
  for (const isUrgent of [false, true]) shares.entryTakes('p_1', isUrgent, 30_000)
  // So it is for a moment on each new line.
  bound.hourBytes = null
  expect(waits()).toEqual([false, false])
  bound.hourBytes = 10_000
  expect(waits()).toEqual([true, true])
  bound.hourBytes = hour
  expect(waits()).toEqual([false, false])
})

test('a call that would never fit is not told to wait, and a line without a bound takes all', () => {
  const large = { use: 'call', bytes: hour / 4 } as const
  expect(() => line(hour).shares.call('p_1', large)).toThrow(expect.objectContaining({ code: 'too-large' }))
  expect(line(null).shares.call('p_1', large)(10 * hour)).toBe(true)
})

test('few questions are under way, an address holds up no other, and only so many wait', async () => {
  const { shares } = line(null)
  const begun: Question[] = []
  const ask = (address: string) => shares.ask(address, { bytes: 1 }).then((each) => begun.push(each))
  for (let i = 0; i < atOnce.lineQuestions.atOnce; i++) void ask('10.0.0.1')
  await expect(ask('10.0.0.1')).rejects.toMatchObject({ code: 'rate-limited' })
  await nextTurn()
  expect(begun).toHaveLength(underWay.ofAddress)
  for (let i = 0; i < 100; i++) void ask(`10.0.1.${i}`)
  await nextTurn()
  expect(begun).toHaveLength(underWay.ofAll)
  begun[0]?.[Symbol.dispose]()
  await nextTurn()
  expect(begun).toHaveLength(underWay.ofAll + 1)
})

test('of answers that may be large, one is counted before the next is asked for', async () => {
  const { shares } = line(hour)
  const first = await shares.ask('10.0.0.1', { bytes: 1, mayBeLarge: true })
  const second = shares.ask('10.0.0.2', { bytes: 1, mayBeLarge: true })
  await nextTurn()
  first.takes(hour / 2)
  first[Symbol.dispose]()
  await expect(second).rejects.toMatchObject({ code: 'rate-limited' })
})
