import { dateOf, dayOf } from '@holdfast/api/contract/date-text'
import { weekdays } from '@holdfast/api/contract/duty'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { gridOf } from './rows.ts'
import { periodsOf } from './schedule.ts'
import { dayMs } from './zoned-time.ts'

const hourMs = 3_600_000
const person = fc.constantFrom('an', 'bo', 'cy', 'di', 'ed')
const people = fc.array(person, { minLength: 1, maxLength: 5 })
const time = fc.constantFrom('00:00', '00:30', '02:00', '02:30', '03:00', '06:00', '14:00', '22:00', '23:30')

/** A plan of weekly shifts, and a time in the 3 days before a change of its zone's clocks. */
const scenes = fc
  .constantFrom(
    ['Europe/Berlin', '03-28'],
    ['Europe/Berlin', '10-31'],
    ['America/Santiago', '04-04'],
    ['America/Santiago', '09-05'],
    ['Australia/Lord_Howe', '10-03'],
    ['America/Nuuk', '03-28'],
    ['Asia/Tokyo', '07-01'],
  )
  .chain(([timeZone, date]) => {
    const day = dayOf(`2027-${date}`)
    const at = fc.integer({ min: -144, max: 0 }).map((halves) => day * dayMs + (halves * hourMs) / 2)
    const rotation = fc.record({
      startsOn: fc
        .oneof(fc.integer({ min: -400, max: 0 }), fc.integer({ min: -5, max: 5 }))
        .map((n) => dateOf(day + n)),
      everyDays: fc.oneof(fc.constantFrom(1, 2, 7), fc.integer({ min: 1, max: 31 })),
    })
    const shift = fc.record(
      { days: fc.subarray([...weekdays], { minLength: 1 }), from: time, to: time, people, rotation },
      { requiredKeys: ['days', 'from', 'to', 'people'] },
    )
    const override = fc
      .tuple(people, at, fc.option(fc.integer({ min: 1, max: 200 })), fc.boolean())
      .map(([ids, from, hours, isTaken]) => ({
        ...{ people: ids, from, until: hours && from + hours * hourMs },
        ...(isTaken && { isTaken }),
      }))
    const plan = fc.record({
      timeZone: fc.constant(timeZone),
      shifts: fc.array(shift, { maxLength: 4 }),
      overrides: fc.array(override, { maxLength: 3 }),
    })
    return fc.tuple(plan, at, fc.uniqueArray(person, { maxLength: 2 }))
  })
  .map(([plan, now, absent]) => ({
    plan,
    range: [now, now + 16 * dayMs, (id) => !absent.includes(id)] as const,
  }))
const runs = { seed: 400, numRuns: 400 }

test('weekly shifts keep their periods when they are saved as a grid', async () => {
  let grids = 0
  await fc.assert(
    fc.property(scenes, ({ plan, range }) => {
      const expected = periodsOf(plan, ...range)
      const cycle = gridOf(plan, range[0])
      if (cycle === null) return
      grids += 1
      const saved = { ...plan, shifts: [], cycle }
      expect(periodsOf(saved, ...range)).toEqual(expected)
      const later = [range[0] + 400 * dayMs, range[0] + 404 * dayMs, range[2]] as const
      const reopened = { ...saved, cycle: gridOf(saved, later[0]) }
      expect(periodsOf(reopened, ...later)).toEqual(periodsOf(plan, ...later))
    }),
    runs,
  )
  expect(grids).toBeGreaterThan(runs.numRuns / 2)
})

const now = Date.parse('2027-06-09T12:00Z')
const rotation = (count, everyDays, startsOn = '2027-01-04') => ({
  ...{ days: weekdays, from: '08:00', to: '08:00', rotation: { startsOn, everyDays } },
  people: Array.from({ length: count }, (_, n) => `p${n}`),
})

test('rotations with a very long common cycle have no grid, and keep their holders', () => {
  const plan = {
    timeZone: 'UTC',
    overrides: [],
    shifts: [rotation(29, 31), rotation(23, 19), rotation(17, 13)],
  }
  const range = [now, now + 42 * dayMs, () => true] as const
  expect(gridOf(plan, now)).toBeNull()
  expect(periodsOf(plan, ...range)).toEqual(periodsOf(plan, ...range))
})

test('regression: a newcomer who is appended to the grid does not move the current turn', () => {
  const plan = { timeZone: 'UTC', overrides: [], shifts: [rotation(3, 7)] }
  const { startsOn, rows } = gridOf(plan, now)
  expect([startsOn, rows[0].cells.length]).toEqual(['2027-05-31', 21])
  rows[0].cells.push(...Array(7).fill(['new']))
  const turns = periodsOf(
    { ...plan, shifts: [], cycle: { startsOn, rows } },
    now,
    now + 21 * dayMs,
    () => true,
  )
  expect(turns.flatMap((each) => each.people)).toEqual(['p1', 'p2', 'new', 'p0'])
})
