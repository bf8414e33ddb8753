import { addDays } from '@holdfast/api/contract/date-text'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { expect, test } from 'vitest'
import { endOfDuty, firstRung } from '../../../live/duty/roles.ts'
import { localDateTime } from '../../../live/duty/zoned-time.ts'
import { rangeOf, shiftsOn, step } from '../duty-page/calendar/layout.ts'

const person = (id: string) => ({ id, name: id, displayName: id })

test.each([
  ['2027-03-28T00:59Z', '2027-03-28T01:59'],
  ['2027-03-28T01:00Z', '2027-03-28T03:00'],
  ['2027-10-31T01:00Z', '2027-10-31T02:00'],
  ['2027-12-31T23:00Z', '2028-01-01T00:00'],
])('%s is %s in Berlin', (instant, local) => {
  expect(localDateTime(Date.parse(instant), 'Europe/Berlin')).toBe(local)
})

test('a take lasts through an adjoining shift of the same role', () => {
  const shifts = [{ role: { id: 'r', name: 'Engineer', timeZone: 'UTC' }, from: 18, until: 30 }]
  expect([17, 18, 31, null].map((until) => endOfDuty('r', until, shifts))).toEqual([17, 30, 31, null])
  expect(endOfDuty('other', 18, shifts)).toBe(18)
})

test('a week across a clock change has 7 dates', () => {
  expect(addDays('2027-10-25', 7)).toBe('2027-11-01')
})

test('a night shift is listed whole on the day of its start, and a long turn on each day', () => {
  const hour = 3_600_000
  const shifts = [
    [-2, 6],
    [6, 22],
    [22, 30],
    [30, 80],
  ].map(([from = 0, until = 0]) => ({ from: from * hour, until: until * hour }))
  const listed = [0, 1, 2, 3].map((day) =>
    shiftsOn({ date: '', from: day * 24 * hour, until: (day + 1) * 24 * hour }, shifts, day === 0).map(
      ({ part, span }) => `${part} ${span.from / hour} ${span.until / hour}`,
    ),
  )
  expect(listed).toEqual([
    ['end -2 6', 'whole 6 22', 'whole 22 30'],
    ['start 30 48'],
    ['middle 48 72'],
    ['end 72 80'],
  ])
})

test('a month fills whole weeks from Monday', () => {
  expect(['2027-02-14', '2027-05-31'].map((date) => rangeOf('month', date))).toEqual([
    { from: '2027-02-01', days: 28 },
    { from: '2027-04-26', days: 42 },
  ])
  expect([step('month', '2027-01-31', 1), step('month', '2027-01-31', -1)]).toEqual([
    '2027-02-01',
    '2026-12-01',
  ])
})

test('ring first skips the sender, non-members, and the plan of a node with a wrong clock', () => {
  const role = (ids: string[], more = {}) =>
    ({ holders: ids.map(person), source: 'plan', warnings: [], ...more }) as unknown as DutyRoleView
  const warnings = [{ kind: 'clock' }]
  const roles = [
    role(['me', 'ana', 'out']),
    role(['ana']),
    role(['bo'], { warnings }),
    role(['cy'], { warnings, source: 'taken' }),
  ]
  expect(firstRung(roles, 'me', (id) => id !== 'out')).toEqual([person('ana'), person('cy')])
})
