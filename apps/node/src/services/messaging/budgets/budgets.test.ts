import { readFileSync } from 'node:fs'
import { rates, shares } from '@holdfast/api/contract/budgets'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { createLogger } from '../../../platform/logger.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Budgets } from './budgets.ts'
import { budgetsDocPath, renderBudgetsDoc } from './budgets-doc.ts'

const start = (factorOf: (id: string) => number = () => 1) => {
  const clock = new TestClock()
  return { clock, budgets: new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf }) }
}

test('the reference of the budgets is current', () => {
  expect(readFileSync(budgetsDocPath, 'utf8')).toBe(renderBudgetsDoc())
})

test('who is over a budget is told when it is worth trying again, and others are not held up', () => {
  const { clock, budgets } = start()
  const { burst, perSecond } = rates.calls
  for (let i = 0; i < burst; i++) budgets.demand('calls', 'ada')
  budgets.demand('calls', 'ada', perSecond)
  expect(() => budgets.demand('calls', 'ada')).toThrow(
    expect.objectContaining({ code: 'rate-limited', retryAfterMs: 1000 }),
  )
  budgets.demand('calls', 'bea')
  clock.advance(1000)
  budgets.demand('calls', 'ada')
  expect(budgets.exceeded).toMatchObject({ calls: 1, frames: 0 })
})

test('regression: a refusal names the line of the site where that is the reason, and a long wait in minutes', () => {
  const { budgets } = start()
  expect(budgets.refusal('lineCalls', 'ada', 327_000).message).toMatch(/your bandwidth quota .* in 6 min\b/)
  expect(budgets.refusal('allLineHour', 'everybody', 9000).message).toMatch(
    /bandwidth quota .* not signed in .* in 9 s/,
  )
})

test('a service has a multiple of the budget of a person, an address has not', () => {
  const { budgets } = start((id) => (id === 'bridge' ? 10 : 1))
  const { burst, perSecond } = rates.frames
  expect(budgets.spend('frames', 'ada', burst + perSecond)).toBe(1000)
  expect(budgets.spend('frames', 'bridge', 10 * burst)).toBe(0)
  expect(budgets.spend('frames', 'bridge', 10 * perSecond)).toBe(1000)
  expect(budgets.spend('requests', 'bridge', rates.requests.burst + rates.requests.perSecond)).toBe(1000)
})

test('what a person brings at once is carried out at the pace of its budget', () => {
  const { clock, budgets } = start()
  const { burst, perSecond } = rates.steps
  const startedAt = clock.monotonic()
  const rests = Array.from({ length: burst + 2 * perSecond }, () => {
    const restMs = budgets.step('ada', 'frame')
    clock.advance(restMs)
    return restMs
  })
  expect(rests.findIndex((restMs) => restMs > 0)).toBe(burst)
  expect(clock.monotonic() - startedAt).toBeCloseTo(2000, -2)
  // Not after each one.
  expect(budgets.exceeded.steps).toBeLessThan(rests.length / 5)
  expect(budgets.step('bea', 'call')).toBe(0)
})

test('nobody holds more of a share than there is of it, and what is given back is there again', async () => {
  const step = fc.record({
    who: fc.constantFrom('a', 'b'),
    amount: fc.integer({ min: 1, max: 40 }),
    end: fc.nat(),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80 }), (steps) => {
      const { budgets } = start()
      const held: { who: string; amount: number; release: () => void }[] = []
      const sum = (who: string) => held.reduce((all, each) => all + (each.who === who ? each.amount : 0), 0)
      for (const { who, amount, end } of steps) {
        const fits = sum(who) + amount <= shares.openCalls.atOnce
        if (fits) held.push({ who, amount, release: budgets.hold('openCalls', who, amount) })
        else expect(() => budgets.hold('openCalls', who, amount)).toThrow('openCalls')
        const [ended] = end % 3 === 0 ? held.splice(end % held.length, 1) : []
        // Twice is once.
        ended?.release()
        ended?.release()
      }
    }),
  )
})
