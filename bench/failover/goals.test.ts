import { expect, test } from 'vitest'
import { judge, type Round, spread } from './goals.ts'

const after = (firstMs: number | null, missed = 0) => ({ firstMs, missed })
const round = (event: Round['event'], clients: Round['clients'], writableMs = 2500): Round => ({
  event,
  wasLeader: true,
  movedMs: 2000,
  writableMs,
  storedMs: 2000,
  clients,
})
const reached = (...rounds: Round[]) => judge(rounds).map((goal) => goal.reached)
const browsers = { 'browser-own': after(4000), 'browser-shared': after(5000) }

test("a pager's goal depends on the event", () => {
  expect(
    reached(
      round('restart', { ...browsers, pager: after(900) }),
      round('power-loss', { pager: after(82_000) }),
    ),
  ).toEqual([true, true, true, true, true, true])
  expect(reached(round('restart', { pager: after(82_000) }))).toEqual([true, null, null, false, null, true])
})

test('the worst round decides', () => {
  expect(reached(round('kill', browsers), round('freeze', { 'browser-own': after(5001) }, 3001))).toEqual([
    false,
    false,
    true,
    null,
    null,
    true,
  ])
})

test('a timeout misses its goal, and its alarms are counted', () => {
  const goals = judge([round('power-loss', { pager: after(null, 5), sdk: after(2000, 1) })])
  expect(goals.slice(-2)).toMatchObject([
    { value: 'timeout', reached: false },
    { value: '6 missed', reached: false },
  ])
  expect(spread([null, 9000, 10_000])).toEqual({ median: 10_000, max: Infinity })
})
