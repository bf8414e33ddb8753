import { rates } from '@holdfast/api/contract/budgets'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { createLogger } from '../platform/logger.ts'
import { Budgets } from '../services/messaging/budgets/budgets.ts'
import { TestClock } from '../trust/clock-fixture.ts'
import type { Connection } from './connection.ts'
import type { FanOut } from './fan-out.ts'
import { Pace } from './pace.ts'

const connectionThatIs = (readyState: number) =>
  ({ personId: 'ada', isSentAway: false, socket: { readyState, OPEN: WebSocket.OPEN } }) as Connection

test('regression: a connection that is cut while its person is in debt brings nothing past the budget', () => {
  const clock = new TestClock()
  const budgets = new Budgets({ clock, logger: createLogger({ level: 'silent' }), factorOf: () => 1 })
  const pace = new Pace({ budgets, fanOut: { ofPerson: () => new Set() } as unknown as FanOut })
  onTestFinished(() => pace.stop())
  const [early, open, late] = [
    connectionThatIs(WebSocket.CLOSING),
    connectionThatIs(WebSocket.OPEN),
    connectionThatIs(WebSocket.CLOSING),
  ]
  pace.received(early, rates.frames.burst + 1, 0)
  pace.received(open, rates.frames.perSecond - 1, 0)
  pace.received(late, rates.frames.burst, 0)
  expect([early, open, late].map(({ isSentAway }) => isSentAway)).toEqual([false, false, true])
  expect(budgets.waitMs('frames', 'ada')).toBe(1000)
})
