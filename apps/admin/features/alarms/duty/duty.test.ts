import type { DutyPeriod, DutyRoleView } from '@holdfast/api/contract/duty'
import { expect, test } from 'vitest'
import { wholePeriod } from '../duty-page/periods.ts'
import { firstRung } from './roles.ts'
import { addDays, localDateTime } from './zoned-time.ts'

const person = (id: string) => ({ id, name: id, displayName: id })

test.each([
  ['2027-03-28T00:59Z', '2027-03-28T01:59'],
  ['2027-03-28T01:00Z', '2027-03-28T03:00'],
  ['2027-10-31T01:00Z', '2027-10-31T02:00'],
  ['2027-12-31T23:00Z', '2028-01-01T00:00'],
])('%s is %s in Berlin', (instant, local) => {
  expect(localDateTime(Date.parse(instant), 'Europe/Berlin')).toBe(local)
})

test('a week across a clock change has 7 dates', () => {
  expect(addDays('2027-10-25', 7)).toBe('2027-11-01')
})

test('a night shift is selected across midnight, and a full day alone', () => {
  const period = (from: number, until: number, id: string): DutyPeriod => ({
    from,
    until,
    people: [person(id)],
    source: 'plan',
  })
  const days = [
    [period(0, 22, 'ana'), period(22, 24, 'bo')],
    [period(24, 30, 'bo'), period(30, 48, 'ana')],
    [period(48, 72, 'ana')],
  ].map((periods, day) => ({ date: '', from: day * 24, until: day * 24 + 24, periods }))
  const spans = days.flatMap(({ periods }) => periods.map((each) => wholePeriod(days, each)))
  expect(spans.map(({ from, until }) => `${from}-${until}`)).toEqual([
    '0-22',
    '22-30',
    '22-30',
    '30-48',
    '48-72',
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
