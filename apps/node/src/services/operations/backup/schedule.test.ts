import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { defaultDueAt, dueAt } from './schedule.ts'

const time = fc.integer({ min: Date.UTC(2024, 0), max: Date.UTC(2035, 0) })
const dayMs = 86_400_000

test('a daily backup is due at its time of day, the first one after the last backup', async () => {
  await fc.assert(
    fc.property(
      time,
      fc.integer({ min: 0, max: 23 }),
      fc.integer({ min: 0, max: 59 }),
      (doneAt, hour, minute) => {
        const at = `${String(hour).padStart(2, '0')}:${String(minute).padStart(2, '0')}`
        const due = dueAt({ kind: 'daily', at }, doneAt) ?? 0
        const local = new Date(due)
        expect([local.getHours(), local.getMinutes()]).toEqual([hour, minute])
        expect(due).toBeGreaterThan(doneAt)
        // A day has an hour more where clocks are put back.
        expect(due - doneAt).toBeLessThanOrEqual(dayMs + 3600_000)
      },
    ),
  )
})

test('every so many hours counts from the last one, and a missed one is due in the past', async () => {
  await fc.assert(
    fc.property(time, fc.integer({ min: 1, max: 168 }), (doneAt, every) => {
      expect(dueAt({ kind: 'hours', every }, doneAt)).toBe(doneAt + every * 3600_000)
    }),
  )
  expect(dueAt({ kind: 'off' }, 0)).toBeNull()
})

test('regression: the day after clocks were put forward the daily backup is due at its hour again', () => {
  const { TZ } = process.env
  process.env.TZ = 'Europe/Oslo'
  try {
    // Made at 03:30 on the day that has no 02:30.
    const due = dueAt({ kind: 'daily', at: '02:30' }, Date.parse('2027-03-28T01:30:10Z'))
    expect(due).toBe(Date.parse('2027-03-29T00:30:00Z'))
  } finally {
    if (TZ === undefined) delete process.env.TZ
    else process.env.TZ = TZ
  }
})

test('the default schedule starts 30 minutes after the key is set, then runs daily', () => {
  const noon = new Date(2026, 5, 1, 12).getTime()
  const first = defaultDueAt(0, noon)
  expect(new Date(first)).toEqual(new Date(2026, 5, 1, 12, 30))
  expect(new Date(defaultDueAt(first, noon))).toEqual(new Date(2026, 5, 2, 2, 30))
})
