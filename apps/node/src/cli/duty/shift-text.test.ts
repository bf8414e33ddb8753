import { type DutyShift, dutyShift, weekdays } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { InvalidArgumentError } from 'commander'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatShift, parseShift } from './shift-text.ts'

const time = fc.nat(1439).map((minutes) => new Date(minutes * 60_000).toISOString().slice(11, 16))
const shifts: fc.Arbitrary<DutyShift> = fc.record(
  {
    days: fc.subarray([...weekdays], { minLength: 1 }),
    from: time,
    to: time,
    people: fc.shuffledSubarray(['anna', 'b.o-2', 'håkon', '王伟', 'every', 'from'], { minLength: 1 }),
    rotation: fc.record({
      startsOn: fc.nat(40_000).map((days) => new Date(days * 86_400_000).toISOString().slice(0, 10)),
      everyDays: fc.integer({ min: 1, max: dutyLimits.turnDays }),
    }),
  },
  { requiredKeys: ['days', 'from', 'to', 'people'] },
)

test('a printed shift parses to the same shift', async () => {
  await fc.assert(fc.property(shifts, (shift) => void expect(parseShift(formatShift(shift))).toEqual(shift)))
})

test('a mistyped shift is either valid for the API or a usage error', async () => {
  const typos = fc.string({ unit: fc.constantFrom(...' ,-:@09dw\né'), maxLength: 3 })
  await fc.assert(
    fc.property(shifts.map(formatShift), fc.nat(70), fc.nat(3), typos, (text, at, removed, typo) => {
      try {
        dutyShift.parse(parseShift(text.slice(0, at) + typo + text.slice(at + removed)))
      } catch (error) {
        expect(error).toBeInstanceOf(InvalidArgumentError)
      }
    }),
    { numRuns: 1000 },
  )
})

test.each([
  [' Fri-Mon  6:00-24:00 @anna, bo ', 'mon,fri-sun 06:00-00:00 anna,bo'],
  ['mon 9am-5pm a,b every 1 week from 4.1.2027', 'mon 09:00-17:00 a,b every 7d from 2027-01-04'],
  ['tue-mon,wed 22:00-06:00 a,b every 2w from 2027-01-04', 'daily 22:00-06:00 a,b every 14d from 2027-01-04'],
])('"%s" means "%s"', (typed, printed) => expect(formatShift(parseShift(typed))).toBe(printed))

test.each([
  ['mon 06:00-14:00', 'Enter days, hours and people'],
  ['mon-fry 06:00-14:00 anna', '"mon-fry" is not a day'],
  ['mon 6 anna', '"6" is not a time range'],
  ['mon 06:00-25:00 anna', '00:00 to 23:59'],
  ['mon 06:00-14:00 anna bo', 'Separate people with commas'],
  ['mon 06:00-14:00 anna,bo every 0d from 2027-01-04', '1d to 31d'],
  ['mon 06:00-14:00 anna,bo every 7d from 2027-02-30', 'The date 2027-02-30 does not exist'],
])('"%s" is refused with its cause', (typed, cause) => expect(() => parseShift(typed)).toThrow(cause))
