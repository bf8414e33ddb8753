import { alertKey } from '@holdfast/api/contract/alerts'
import { expect, test } from 'vitest'
import { Alerts } from '../../../platform/alerts.ts'
import { systemClock } from '../../../platform/clock.ts'
import { type Protection, updateProtectionAlerts } from './protection-alerts.ts'

const hourMs = 3600_000
const fresh: Protection = {
  now: 0,
  leads: true,
  setUpAt: 0,
  hasKey: true,
  isKeySaved: true,
  hasBackup: false,
  isFirstBackupDue: false,
  schedule: { kind: 'daily', at: '02:30' },
  target: null,
  copiedAt: 0,
  failedTest: null,
  copyProblem: null,
  copyWarnings: [],
  isDrill: false,
}
const failedTest = { file: 'b.hfbackup', fault: 'damaged', lostFiles: 0 } as const
const copying = { hasBackup: true, target: { kind: 'node', node: 'b' } } as const

test.each<[string, Partial<Protection>, string[]]>([
  ['a new facility', {}, []],
  ['no backup after 1 hour', { now: hourMs }, ['backup-missing']],
  ['no key after 1 hour', { now: hourMs, hasKey: false }, ['backup-missing']],
  ['a key that nobody saved', { now: hourMs, hasBackup: true, isKeySaved: false }, ['backup-missing']],
  ['a restored facility', { now: hourMs, isFirstBackupDue: true }, []],
  ['a follower', { now: hourMs, leads: false }, []],
  ['a failed test', { failedTest }, ['backup-test']],
  ['a failed test on a follower', { failedTest, leads: false }, []],
  ['a recent copy', { ...copying, now: 47 * hourMs }, []],
  ['an overdue copy', { ...copying, now: 49 * hourMs }, ['backup-copy-overdue']],
  ['an old copy without a schedule', { ...copying, now: 49 * hourMs, schedule: { kind: 'off' } }, []],
  ['a failed copy on a follower', { ...copying, leads: false, copyProblem: 'Full.' }, ['backup-copy']],
])('%s', (_name, change, codes) => {
  const alerts = new Alerts(systemClock)
  updateProtectionAlerts(alerts, { ...fresh, ...change })
  expect(alerts.list().map(({ code, level }) => [code, level])).toEqual(
    codes.map((code) => [code, 'warning']),
  )
  updateProtectionAlerts(alerts, fresh)
  expect(alerts.list()).toEqual([])
})

test('an overdue copy stays the same alert after a leader change, and a failed copy belongs to its node', () => {
  const keys = (node: string, change: Partial<Protection>) => {
    const alerts = new Alerts(systemClock)
    updateProtectionAlerts(alerts, { ...fresh, ...copying, now: 49 * hourMs, ...change })
    return alerts.list().map(({ code }) => alertKey({ node, code }))
  }
  expect(keys('a', {})).toHaveLength(1)
  expect(keys('c', {})).toEqual(keys('a', {}))
  expect(keys('c', { copyProblem: 'Full.' }).toSorted()).toEqual([...keys('a', {}), 'c backup-copy'])
})
