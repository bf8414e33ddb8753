import { expect, test } from 'vitest'
import type { SessionRecord } from './directory.ts'
import { idOf, TestMachine } from './machine-fixture.ts'
import { sessionWarningAt } from './session-life.ts'

const hour = 3_600_000

test.each([
  { limit: '30 days', days: 30, idleDays: 7, usedAtHour: 690, warnsAtHour: 696 },
  { limit: '2 days', days: 2, idleDays: 7, usedAtHour: 0, warnsAtHour: 24 },
  { limit: '1 day', days: 1, idleDays: 7, usedAtHour: 0, warnsAtHour: 12 },
  { limit: '7 idle days', days: 30, idleDays: 7, usedAtHour: 100, warnsAtHour: 244 },
  { limit: '1 idle day', days: 30, idleDays: 1, usedAtHour: 100, warnsAtHour: 112 },
  {
    limit: '30 days, despite an idle limit of 1 day',
    days: 30,
    idleDays: 1,
    usedAtHour: 695,
    warnsAtHour: 696,
  },
])('a session warns before its limit of $limit', ({ days, idleDays, usedAtHour, warnsAtHour }) => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  const policy = { sessionDays: days, sessionIdleDays: idleDays }
  machine.control('settings.update', { version: 1, policy, facility: null })
  const times = { createdAt: 0, expiresAt: 365 * 24 * hour, usedAt: usedAtHour * hour }
  const session = { id: idOf('s', 9), personId: idOf('p', 2), deviceId: null, userAgent: '', ...times }
  expect(sessionWarningAt(directory, session as SessionRecord) / hour).toBe(warnsAtHour)
})
