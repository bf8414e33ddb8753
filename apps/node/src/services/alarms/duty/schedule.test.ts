import { parseTime } from '@holdfast/api/contract/date-text'
import { weekdays } from '@holdfast/api/contract/duty'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { afterRelease, afterTake, handleOf } from '../../../state/duty/roles.ts'
import { periodsOf } from './schedule.ts'
import { canonicalZone, dayMs } from './zoned-time.ts'

const utc = (text) => Date.parse(`2027-${text}Z`)
const daily = (from, to, people, more = {}) => ({ days: weekdays, from, to, people, ...more })
const handovers = (plan, from, until, absent = '') =>
  periodsOf(
    { timeZone: 'Europe/Berlin', overrides: [], ...plan },
    utc(from),
    utc(until),
    (id) => id !== absent,
  ).map((each) => `${new Date(each.from).toISOString().slice(5, 16)} ${each.people.join('+') || '-'}`)

test('a night shift lasts 7 hours in spring and 9 in autumn, and belongs to the day of its start', () => {
  const shifts = [daily('22:00', '06:00', ['bo'], { days: ['sat'] })]
  expect(handovers({ shifts }, '03-26T00:00', '03-30T00:00')).toEqual([
    '03-26T00:00 -',
    '03-27T21:00 bo',
    '03-28T04:00 -',
  ])
  expect(handovers({ shifts }, '10-29T00:00', '11-02T00:00')).toEqual([
    '10-29T00:00 -',
    '10-30T20:00 bo',
    '10-31T05:00 -',
  ])
})

test('a handover in a skipped or repeated hour happens once', () => {
  const shifts = [daily('02:30', '14:30', ['an']), daily('14:30', '02:30', ['bo'])]
  expect(handovers({ shifts }, '03-28T00:00', '03-28T05:00')).toEqual(['03-28T00:00 bo', '03-28T01:30 an'])
  expect(handovers({ shifts }, '10-31T00:00', '10-31T05:00')).toEqual(['10-31T00:00 bo', '10-31T00:30 an'])
})

test('a rotation starts on its date, and an absent person leaves a gap without moving the turns', () => {
  const shifts = [
    daily('08:00', '08:00', ['an', 'bo', 'cy'], { rotation: { startsOn: '2027-03-22', everyDays: 7 } }),
  ]
  expect(handovers({ shifts }, '03-20T00:00', '04-13T00:00', 'bo')).toEqual([
    '03-20T00:00 -',
    '03-22T07:00 an',
    '03-29T06:00 -',
    '04-05T06:00 cy',
    '04-12T06:00 an',
  ])
})

test('the newest override wins, and the older one continues afterwards', () => {
  const override = (person, from, until) => ({
    people: [person],
    from: utc(`05-01T${from}`),
    until: utc(`05-01T${until}`),
  })
  const plan = {
    shifts: [daily('00:00', '00:00', ['an'])],
    overrides: [override('bo', '08:00', '16:00'), override('cy', '10:00', '12:00')],
  }
  const day = (absent) => handovers(plan, '05-01T00:00', '05-02T00:00', absent).map((text) => text.slice(6))
  expect(day('')).toEqual(['00:00 an', '08:00 bo', '10:00 cy', '12:00 bo', '16:00 an'])
  expect(day('cy')).toEqual(['00:00 an', '08:00 bo', '16:00 an'])
})

test('adjacent shifts leave no gap at any change of daylight saving time', async () => {
  const changes = fc.constantFrom(
    ['Europe/Berlin', '03-27'],
    ['Europe/Berlin', '10-30'],
    ['America/Santiago', '04-03'],
    ['America/Santiago', '09-04'],
    ['Australia/Lord_Howe', '10-02'],
    ['America/Nuuk', '03-27'],
  )
  const time = fc.constantFrom(
    '00:00',
    '00:30',
    '01:00',
    '02:00',
    '02:15',
    '02:30',
    '03:00',
    '14:00',
    '23:30',
  )
  await fc.assert(
    fc.property(
      changes,
      fc.uniqueArray(time, { minLength: 1 }),
      fc.nat(192),
      ([timeZone, date], times, quarter) => {
        const shifts = times.toSorted().map((from, n, all) => daily(from, all[(n + 1) % all.length], [from]))
        const from = utc(`${date}T00:00`) + quarter * 900_000
        const periods = periodsOf({ timeZone, shifts, overrides: [] }, from, from + 2 * dayMs, () => true)
        expect(periods.filter(({ people }) => people.length === 0)).toEqual([])
        expect([...periods.map((each) => each.from), from + 2 * dayMs]).toEqual([
          from,
          ...periods.map(({ until }) => until),
        ])
      },
    ),
  )
})

test('the later take wins in either order, and an earlier release does not end it', () => {
  const takes = [
    { people: ['an'], at: 10, until: null },
    { people: ['bo'], at: 20, until: null },
  ]
  for (const order of [takes, takes.toReversed()]) {
    const role = order.reduce((each, take) => afterTake(each, take, 30), { overrides: [] })
    expect(afterRelease(afterRelease(role, 'bo', 15), 'an', 25).overrides).toMatchObject([{ people: ['bo'] }])
    expect(afterRelease(role, 'bo', 25).overrides).toEqual([])
  }
})

test.each([
  ['America/Winnipeg', '11:00'],
  ['America/Inuvik', '12:00'],
])('regression: %s keeps the same offset throughout 2027', (zone, time) => {
  for (const date of ['01-15', '07-15', '12-15'])
    expect(parseTime(`2027-${date}T06:00`, zone).at).toBe(utc(`${date}T${time}`))
})

test('names, zones and times', () => {
  expect(['Duty electrician', 'Ärztin (Nacht)', '当直医'].map(handleOf)).toEqual([
    'duty-electrician',
    'ärztin-nacht',
    '当直医',
  ])
  expect(canonicalZone('europe/berlin')).toBe('Europe/Berlin')
  expect(() => canonicalZone('BST')).toThrow('Europe/London')
  expect(parseTime('2027-07-01 08:00', 'Europe/Berlin').at).toBe(utc('07-01T06:00'))
  expect(parseTime('2027-07-01T08:00-04:00', 'Europe/Berlin').at).toBe(utc('07-01T12:00'))
  expect(() => parseTime('2027-02-30', 'UTC')).toThrow('does not exist')
})
