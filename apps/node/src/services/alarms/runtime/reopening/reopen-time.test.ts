import { expect, test } from 'vitest'
import { newAlarm } from '../../../../state/alarms/alarm.ts'
import { reopenTime } from './reopen-time.ts'

const hourMs = 3_600_000
const silence = (from, until, key = null) => ({ source: 'p', key, at: from * hourMs, until: until * hourMs })
const clearing = { withinMs: hourMs, since: 0 }

test.each([
  ['no rule', {}, undefined],
  ['a time to clear', { clearing }, 3],
  ['a time to clear that was set later', { clearing: { ...clearing, since: 3 * hourMs } }, undefined],
  ['a silence at that time', { silences: [silence(1, 10)] }, 10],
  ['a later silence', { silences: [silence(8, 10)] }, 10],
  ['a silence that had ended', { silences: [silence(0, 1)] }, undefined],
  ['a silence of another key', { clearing, silences: [silence(1, 9, 'door')] }, 3],
  ['a silence, but no key', { silences: [silence(1, 9)], fields: { alarmKey: null } }, undefined],
  ['both rules, but no key', { clearing, silences: [silence(1, 9)], fields: { alarmKey: null } }, 9],
  [
    'a silence, for everyone',
    { silences: [silence(8, 10)], fields: { state: 'taken', ack: { from: 'all' } } },
    10,
  ],
  [
    'a silence, as a roll call',
    { silences: [silence(8, 10)], fields: { state: 'taken', ack: { from: 'all', rollCall: true } } },
    undefined,
  ],
  ['an all-clear', { clearing, fields: { clearedAt: 1 } }, undefined],
  ['a silence, but stored by 0.3.0', { silences: [silence(1, 10)], fields: { reportedAt: null } }, undefined],
  ['a newer alarm of the same key', { clearing, latest: 'p b' }, undefined],
])(
  'an alarm that was taken at 02:00, with %s',
  (_, { clearing, silences = [], fields, latest = 'p a' }, hour) => {
    const directory = {
      channelsByNo: new Map([[1, { archivedAt: null }]]),
      settings: { get: () => ({ clearing }) },
    }
    const alarm = {
      ...newAlarm({ id: 'p a', channelNo: 1, alarmKey: 'pump', priority: 2 }, { from: 'any' }),
      reportedAt: hourMs,
      closed: { reason: 'acknowledged', at: 2 * hourMs },
      ...fields,
    }
    const source = { latestWithKey: () => ({ id: latest }) }
    expect(reopenTime({ directory, roster: { silences: () => silences } }, source, alarm)).toBe(
      hour && hour * hourMs,
    )
  },
)
