import { expect, test } from 'vitest'
import { quietHoursInput } from './messages.ts'
import { isQuiet, notifies } from './notifications.ts'
import { withChange, withQueuedPreferences } from './preferences.ts'

const night = { from: '22:00', to: '06:00', timeZone: 'Europe/Berlin' }
const [noon, midnight] = [Date.parse('2026-01-10T11:00Z'), Date.parse('2026-01-10T23:00Z')]
const message = { kind: 'text', from: 'ben' } as const
const anna = { personId: 'anna', isDirect: false, isMentioned: false }

test.each([
  [{}, true],
  [{ level: 'mentions' }, false],
  [{ level: 'mentions', isMentioned: true }, true],
  [{ level: 'mentions', isDirect: true }, true],
  [{ level: 'none', isDirect: true, isMentioned: true }, false],
] as const)('a message to %o notifies: %s', (recipient, expected) => {
  expect(notifies(message, { ...anna, ...recipient, quietHours: night }, noon)).toBe(expected)
  expect(notifies(message, { ...anna, ...recipient, quietHours: night }, midnight)).toBe(false)
  const urgent = { ...message, priority: 'urgent' } as const
  expect(notifies(urgent, { ...anna, ...recipient, quietHours: night }, midnight)).toBe(true)
  const alarm = { ...message, data: { ack: { withinMs: 60_000, from: 'any' } } } as const
  expect(notifies(alarm, { ...anna, ...recipient, quietHours: night }, midnight)).toBe(true)
})

test('an imported message never notifies, even in a direct conversation', () => {
  expect(notifies({ ...message, data: { imported: true } }, { ...anna, isDirect: true }, noon)).toBe(false)
})

test('own messages, deleted messages and changes never notify', () => {
  for (const other of [{ from: 'anna' }, { deleted: true }, { kind: 'edit' }, { kind: 'reaction' }] as const)
    expect(notifies({ ...message, priority: 'urgent', ...other }, anna, noon)).toBe(false)
})

test.each([
  ['2026-01-10T20:59:59Z', false],
  ['2026-01-10T21:00:00Z', true],
  ['2026-01-10T23:00:00Z', true],
  ['2026-01-11T04:59:59Z', true],
  ['2026-01-11T05:00:00Z', false],
  // The night in which daylight saving time starts is 1 h shorter, and the one in which it ends is 1 h longer.
  ['2026-03-29T03:59:00Z', true],
  ['2026-03-29T04:00:00Z', false],
  ['2026-10-24T20:00:00Z', true],
  ['2026-10-25T04:59:00Z', true],
  ['2026-10-25T05:00:00Z', false],
])('22:00 to 06:00 in Berlin includes %s: %s', (time, expected) => {
  expect(isQuiet(night, Date.parse(time))).toBe(expected)
})

test('quiet hours within one day, and in an unknown time zone', () => {
  const shift = { from: '00:00', to: '14:00', timeZone: 'Europe/Berlin' }
  expect([midnight, noon, noon + 2 * 3600_000].map((at) => isQuiet(shift, at))).toEqual([true, true, false])
  expect(isQuiet({ ...night, timeZone: 'Mars/Olympus' }, midnight)).toBe(false)
})

test('invalid quiet hours are rejected', () => {
  const accepts = (change: object) =>
    quietHoursInput.safeParse({ quietHours: { ...night, ...change } }).success
  expect(accepts({})).toBe(true)
  for (const change of [{ from: '24:01' }, { to: '6:0' }, { to: '22:00' }, { timeZone: 'Mars/Olympus' }])
    expect(accepts(change)).toBe(false)
})

test('a change keeps the other fields, and default values are absent', () => {
  const all = withChange(
    { saved: [9] },
    { notify: 'none', favourite: true, unreadFrom: 4, seq: 3, saved: true },
  )
  expect(all).toEqual({ notify: 'none', favourite: true, unreadFrom: 4, saved: [3, 9] })
  expect(withChange(all, {})).toEqual(all)
  const queue = [
    { kind: 'preference', target: 3, data: { saved: false, notify: 'all' } },
    { kind: 'pin', target: 5, data: { saved: true } },
    { kind: 'preference', target: 9, data: { saved: false, favourite: false, unreadFrom: 0 } },
  ]
  expect(withQueuedPreferences(all, queue)).toStrictEqual({})
})
