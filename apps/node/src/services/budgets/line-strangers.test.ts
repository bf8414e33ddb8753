import { setImmediate as nextTurn } from 'node:timers/promises'
import { shares } from '@holdfast/api/contract/budgets'
import { expect, test } from 'vitest'
import { createLogger } from '../../platform/logger.ts'
import { TestClock } from '../../trust/clock-fixture.ts'
import { Budgets } from './budgets.ts'
import { LineStrangers, type Question, underWay } from './line-strangers.ts'

const hour = 1_000_000

function line(hourBytes: number | null) {
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  return {
    clock,
    strangers: new LineStrangers({ budgets, countsAddresses: true, hourBytes: () => hourBytes }),
  }
}

test.each([
  ['one address', ['10.0.0.1'], 0.1],
  ['many addresses', Array.from({ length: 20 }, (_, i) => `10.0.0.${i}`), 0.4],
  ['a proxy on this machine', ['127.0.0.1'], 0.4],
])('%s without a session at full speed: only a part of an hour is used', async (_, addresses, part) => {
  const { clock, strangers } = line(hour)
  let bytes = 0
  for (let minute = 0; minute <= 60; minute++) {
    for (const address of addresses)
      for (;;) {
        using question = await strangers.ask(address, { bytes: 500 }).catch(() => null)
        if (question === null) break
        question.takes(1000)
        bytes += 1000
      }
    clock.advance(60_000)
  }
  expect(bytes / hour).toBeCloseTo(part, 2)
})

test('what turns out to be asked by a member is not counted', async () => {
  const { strangers } = line(hour)
  for (let i = 0; i < 100; i++) {
    using question = await strangers.ask('10.0.0.1', { bytes: hour / 10 })
    question.forgive()
  }
  using _ = await strangers.ask('10.0.0.1', { bytes: hour / 10 })
  await expect(strangers.ask('10.0.0.1', { bytes: 1 })).rejects.toMatchObject({ code: 'rate-limited' })
})

test('few questions are under way, an address holds up no other, and only so many wait', async () => {
  const { strangers } = line(null)
  const begun: Question[] = []
  const ask = (address: string) => strangers.ask(address, { bytes: 1 }).then((each) => begun.push(each))
  for (let i = 0; i < shares.lineQuestions.atOnce; i++) void ask('10.0.0.1')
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
  const { strangers } = line(hour)
  const first = await strangers.ask('10.0.0.1', { bytes: 1, mayBeLarge: true })
  const second = strangers.ask('10.0.0.2', { bytes: 1, mayBeLarge: true })
  await nextTurn()
  first.takes(hour / 2)
  first[Symbol.dispose]()
  await expect(second).rejects.toMatchObject({ code: 'rate-limited' })
})
