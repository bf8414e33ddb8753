import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { dueAt, nextBackupAt } from './schedule.ts'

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

test('the first backup starts 5 minutes after set-up, whatever the schedule, unless that is off', () => {
  const noon = new Date(2026, 5, 1, 12).getTime()
  const fresh = { chosen: undefined, chosenAt: 0, doneAt: null, readyAt: noon }
  const first = noon + 5 * 60_000
  expect(nextBackupAt(fresh)).toBe(first)
  expect(nextBackupAt({ ...fresh, doneAt: first })).toBe(new Date(2026, 5, 2, 2, 30).getTime())
  const weekly = { ...fresh, chosen: { kind: 'hours', every: 168 }, chosenAt: noon } as const
  expect(nextBackupAt(weekly)).toBe(first)
  expect(nextBackupAt({ ...weekly, doneAt: first })).toBe(first + 7 * dayMs)
  expect(nextBackupAt({ ...fresh, chosen: { kind: 'off' } })).toBeNull()
})
