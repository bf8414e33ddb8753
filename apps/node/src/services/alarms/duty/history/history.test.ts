import { weekdays } from '@holdfast/api/contract/duty'
import { inEnglish } from '@holdfast/api/contract/node-text'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { onDutyText } from '../notices/notice-text.ts'
import { periodsOf } from '../schedule.ts'
import { dayMs } from '../zoned-time.ts'
import { nextRecord } from './next-record.ts'
import { subtract } from './spans.ts'

const hourMs = 3_600_000
const start = Date.UTC(2027, 2, 1)
const roleWith = (day, night) => ({
  name: 'Watch',
  timeZone: 'UTC',
  overrides: [],
  shifts: [
    { days: weekdays, from: '06:00', to: '18:00', people: [day] },
    { days: weekdays, from: '18:00', to: '06:00', people: [night] },
  ],
})

function recordAt(hour, role, record) {
  const now = start + hour * hourMs
  const periods = (plan, from, until) => periodsOf(plan, from, until, () => true)
  const { ended, current } = nextRecord(
    { periods, upcoming: () => periods(role, now, now + 2 * dayMs) },
    role,
    record,
    now,
  )
  const text = ({ people, from, until }) => `${people} ${(from - start) / hourMs}-${(until - start) / hourMs}`
  return { current, periods: [...ended, current].map(text) }
}

test('a plan edit ends the recorded period when it is made, and rewrites nothing', () => {
  const { current } = recordAt(7, roleWith('an', 'bo'), null)
  expect(recordAt(9, roleWith('an', 'bo'), current)).toEqual({ current, periods: ['an 7-18'] })
  expect(recordAt(9, roleWith('cy', 'bo'), current).periods).toEqual(['an 7-9', 'cy 9-18'])
  expect(recordAt(9, roleWith('an', 'an'), current).current).toMatchObject({
    from: current.from,
    until: null,
  })
})

test('after downtime, the record has the planned handovers at their own times', () => {
  const role = roleWith('an', 'bo')
  const { current } = recordAt(7, role, null)
  expect(recordAt(45, role, current).periods).toEqual(['an 7-18', 'bo 18-30', 'an 30-42', 'bo 42-54'])
  expect(recordAt(24 * 100, role, current).periods.slice(0, 2)).toEqual([
    'an 7-18',
    `bo ${24 * 58}-${24 * 58 + 6}`,
  ])
})

test('subtracting spans leaves exactly the times that only the first ones cover', async () => {
  const spans = fc
    .uniqueArray(fc.nat(30))
    .map((times) =>
      times.sort((a, b) => a - b).flatMap((until, n) => (n % 2 === 1 ? { from: times[n - 1], until } : [])),
    )
  const covers = (list, at) => list.some(({ from, until }) => from <= at && at < until)
  await fc.assert(
    fc.property(spans, spans, fc.nat(30), (a, b, at) => {
      expect(covers(subtract(a, b), at)).toBe(covers(a, at) && !covers(b, at))
    }),
  )
})

test('a notice names 5 people of a crew, and counts the rest', () => {
  const crew = [...'GFEDCBA'].map((displayName) => ({ id: `p_${displayName}`, displayName }))
  expect(inEnglish(onDutyText({ name: 'Watch', timeZone: 'Europe/Oslo' }, start, crew))).toBe(
    'You are on duty as "Watch" until 2027-03-01 01:00 (Europe/Oslo).\nYou relieve A, B, C, D, E, +2.',
  )
})
