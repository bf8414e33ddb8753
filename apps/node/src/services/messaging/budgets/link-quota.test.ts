import { setImmediate as nextTurn } from 'node:timers/promises'
import { shares } from '@holdfast/api/contract/budgets'
import { expect, test } from 'vitest'
import { createLogger } from '../../../platform/logger.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Budgets } from './budgets.ts'
import { LinkQuota, maxInFlight } from './link-quota.ts'

const capBytes = 1_000_000

function link(bytes: number | null) {
  const cap = { bytes }
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 20 })
  return { clock, cap, quota: new LinkQuota({ budgets, countsAddresses: true, capBytes: () => cap.bytes }) }
}

test.each([
  ['one user, even a service, gets', 'p_1'],
  ['all unauthenticated clients together get', null],
])('%s half of the cap in an hour', (_, personId) => {
  const { clock, quota } = link(capBytes)
  let bytes = 0
  const meter = quota.admitStream(personId, 'call', 0)
  for (let minute = 0; minute <= 60; minute++) {
    while (meter(100)) bytes += 100
    clock.advance(60_000)
  }
  expect(bytes / capBytes).toBeCloseTo(0.5, 2)
  expect(quota.refusal('p_2')).toBeNull()
})

test('a page’s reads leave quota for messages, and a user over quota can sign out', () => {
  const { quota } = link(capBytes)
  const meter = quota.admitStream('p_1', 'replicated', 0)
  while (quota.refusal('p_1', 100) === null) meter(100)
  expect(() => quota.admitStream('p_1', 'replicated', 0)).toThrow('your bandwidth quota')
  expect(quota.refusal('p_1')).toBeNull()
  quota.charge('p_1', 0.15 * capBytes)
  expect(() => quota.admitStream('p_1', 'call', 0)).toThrow('your bandwidth quota')
  expect(quota.admitStream('p_1', 'signOut', 1000)(1000)).toBe(true)
})

test('regression: a debt survives a reconnect, and ends when the cap is raised', () => {
  const { quota, cap } = link(10_000)
  quota.charge('p_1', 30_000)
  // Each new link has no cap for a moment.
  const isOver = [null, 10_000, capBytes].map((bytes) => {
    cap.bytes = bytes
    return quota.refusal('p_1') !== null
  })
  expect(isOver).toEqual([false, true, false])
})

test('a request that would never fit is not told to wait, and a link without a cap takes it', () => {
  const admit = (cap: number | null) => link(cap).quota.admitStream('p_1', 'call', capBytes / 2)
  expect(() => admit(capBytes)).toThrow(expect.objectContaining({ code: 'too-large' }))
  expect(admit(null)(10 * capBytes)).toBe(true)
})

test('few unauthenticated requests are in flight, an address delays no other, and the queue is limited', async () => {
  const { quota } = link(null)
  const slots: Disposable[] = []
  const ask = (address: string) => quota.takeSlot(address).then((slot) => slots.push(slot))
  for (let i = 0; i < shares.lineQuestions.atOnce; i++) void ask('10.0.0.1')
  await expect(ask('10.0.0.1')).rejects.toMatchObject({ code: 'rate-limited' })
  await nextTurn()
  expect(slots).toHaveLength(maxInFlight.perAddress)
  for (let i = 0; i < 100; i++) void ask(`10.0.1.${i}`)
  await nextTurn()
  expect(slots).toHaveLength(maxInFlight.total)
  slots[0]?.[Symbol.dispose]()
  await nextTurn()
  expect(slots).toHaveLength(maxInFlight.total + 1)
})
