import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { seal, sealingKeyBytes, unseal } from '../../../trust/sealed.ts'
import { SealedState } from './sealed-state.ts'

const secret = randomBytes(sealingKeyBytes)
const key = {
  seal: async (text: string, place: string) => seal(secret, text, place),
  unseal: (text: string, place: string) => unseal(secret, text, place),
}

test('a value opens only as its own kind, and expires', async () => {
  const clock = new TestClock()
  const flows = new SealedState<{ state: string }>({ key, clock }, 'flow', 600_000)
  const sealed = await flows.seal({ state: 'abc' })
  expect(() => new SealedState({ key, clock }, 'ticket', 600_000).open(sealed)).toThrow(/not started/)
  clock.advance(599_999)
  expect(flows.open(sealed).state).toBe('abc')
  clock.advance(1)
  expect(() => flows.open(sealed)).toThrow(/within 10 minutes/)
})

test('a failed use may be repeated, but a concurrent or successful one may not', async () => {
  const tickets = new SealedState({ key, clock: new TestClock() }, 'ticket', 1000)
  const ticket = tickets.open(await tickets.seal({}))
  await expect(tickets.useOnce(ticket, () => Promise.reject(new Error('wrong')))).rejects.toThrow('wrong')
  const use = () => tickets.useOnce(ticket, async () => 'session')
  const results = await Promise.allSettled([use(), use()])
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected'])
  await expect(use()).rejects.toThrow(/already used/)
})
