import { expect, test, vi } from 'vitest'
import { extendedKey } from './alarm-keys.ts'
import { upgradeSpool } from './spool.ts'

const ack = { withinMs: 60_000, from: 'any' }
const directory = {
  sources: { get: (id) => ({ alarmRule: id === 'p_1' ? { ack, minPriority: 'high' } : null }) },
}
const record = { programId: 'p_1', kind: 'fault', key: 'k', text: 'Hot', priority: 'high', run: 'periodic' }
const upgrade = (changes, adopt = vi.fn()) => upgradeSpool(changes, { directory, incidents: { adopt } })
const upgraded = (fields) => upgrade([['alarm', 'm_1', { ...record, ...fields }]])[0][2]

test('a record of 0.4.0 rings if its source’s alarm rule says so', () => {
  const alarmKey = extendedKey('k', 'Hot')
  expect(upgraded({})).toEqual({
    ...{ ...record, priority: 'urgent', run: 'begins' },
    terms: { ack, alarmKey, former: { key: 'k', alarmKey }, fault: { event: true }, isAlarmSource: true },
  })
  expect(upgraded({ kind: 'all-clear' }).terms.alarmKey).toBe('k')
  for (const fields of [{ priority: 'normal' }, { programId: 'p_2' }, { kind: 'all-clear' }])
    expect(upgraded(fields).terms.ack).toBeUndefined()
})

test('the alerts become incidents, unless they were deleted', () => {
  const alert = { level: 'warning', message: 'Refused.', count: 2, keepMs: 1000 }
  const adopt = vi.fn()
  const changes = [
    ['alert', 'kept', { ...alert, at: 5 }],
    ['alert', 'deleted', { ...alert, at: 5 }],
    ['alert', 'deleted', null],
    ['timer', 'k', {}],
    ['posted', 'k', []],
  ]
  expect(upgrade(changes, adopt)).toEqual([])
  expect(adopt).toHaveBeenCalledExactlyOnceWith([['kept', { ...alert, since: 5, latestAt: 5 }]])
})

test('a converted journal is returned as it is', () => {
  const changes = [
    ['alarm', 'm_1', upgraded({})],
    ['alarm', 'm_1', null],
    ['unknown-sender', '10.0.1.7', 5],
  ]
  expect(upgrade(changes)).toBe(changes)
})
