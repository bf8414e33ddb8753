import { rates, shares } from '@holdfast/api/contract/budgets'
import { expect, test } from 'vitest'
import { createLogger } from '../../../platform/logger.ts'
import type { SearchQuestion } from '../../../reader/protocol.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Budgets } from '../budgets/budgets.ts'
import { Searches } from './searches.ts'

const question: SearchQuestion = { text: 'pump', channels: [], offset: 0, limit: 30 }
const limited = expect.objectContaining({ code: 'rate-limited' })

test('regression: a person who searches without end has so much of the time for all, and no more', async () => {
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  const askFor = async () => ({ hits: [], more: false, lag: 0, ms: rates.searching.burst / 4 })
  const searches = new Searches({ askFor } as never, budgets)
  const { atOnce } = shares.searches
  const all = await Promise.allSettled(
    Array.from({ length: 3 * atOnce }, () => searches.find(question, 'eve')),
  )
  expect(all.filter(({ status }) => status === 'fulfilled')).toHaveLength(atOnce)
  await searches.find(question, 'eve').catch(() => {})
  await expect(searches.find(question, 'eve')).rejects.toEqual(limited)
  expect((await searches.find(question, 'anna')).hits).toEqual([])
  clock.advance(60_000)
  expect((await searches.find(question, 'eve')).hits).toEqual([])
})
