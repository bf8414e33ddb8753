import type { NodeAlert } from '@holdfast/api/contract/alerts'
import { expect, test } from 'vitest'
import { type BoardFacts, boardTiles } from './board.ts'
import { problemsOf } from './problems.ts'
import { verdictOf } from './verdict.ts'

const hourMs = 3_600_000
const now = Date.UTC(2027, 0, 10)
const node = (name: string, kind: string, state = 'online') => ({
  name,
  kind,
  state,
  version: '',
  address: '',
})
const backups = {
  settings: { recipient: 'age1', schedule: { kind: 'daily', at: '02:30' } },
  last: [{ at: now - 3 * hourMs }],
  outside: { createdAt: now - 5 * hourMs, to: 'smb', place: 'nas.internal' },
}
const status = {
  nodeName: 'one',
  diskFreeBytes: 50,
  diskTotalBytes: 100,
  certificateExpiresAt: now + 2000 * hourMs,
  devices: { approved: 5, pending: 0, offline: 3, offlineWatched: 0 },
}
const list = (total: number) => ({ total, rows: [] })
const alarms: BoardFacts['alarms'] = {
  open: 1,
  overdue: list(0),
  recipients: 9,
  unreachable: list(6),
  silentChannels: list(0),
}
const tilesOf = (change: object = {}) =>
  boardTiles({ status, nodes: [node('one', 'single')], backups, alarms, now, ...change } as BoardFacts)
const tile = (key: string, change?: object) => tilesOf(change).find((each) => each.key === key)

const alert = (code: string, more: object = {}) =>
  ({ level: 'warning', code, message: code, since: now, node: 'one', ...more }) as NodeAlert
const problems = (change: object = {}, alerts: NodeAlert[] = []) =>
  problemsOf(
    alerts,
    tilesOf(change).flatMap(({ findings }) => findings ?? []),
  )
const verdict = (change: object = {}) => verdictOf(tilesOf(change), problems(change))
const cluster = (...states: string[]) => ({ nodes: states.map((state, n) => node(`n${n}`, 'member', state)) })
const grave = { level: 'alert' }

test('a recent copy off the machine makes the board green, and its own age and location are shown', () => {
  expect(verdict()).toMatchObject({ look: 'success', title: 'Healthy' })
  expect(tile('backup')).toMatchObject({
    value: '3 h ago',
    detail: 'Off-node copy: 5 h ago, on nas.internal',
  })
  const outside = { ...backups.outside, to: 'download', by: 'wanda' }
  expect(tile('backup', { backups: { ...backups, outside } })?.detail).toBe(
    'Off-node copy: 5 h ago, downloaded by wanda',
  )
})

test('the backup tile counts copies on other members, and knows of a restore', () => {
  const memberCopy = { createdAt: now - hourMs, nodes: ['one', 'two'] }
  expect(tile('backup', { backups: { ...backups, outside: null, memberCopy } })).toMatchObject({
    detail: 'Stored on one, two',
    findings: [],
  })
  expect(tile('backup', { backups: { ...backups, last: [], restoredFrom: now - 5 * hourMs } })).toMatchObject(
    {
      value: 'None',
      detail: 'Restored from a backup created 5 h ago',
    },
  )
})

test('a cluster without fault tolerance is not healthy', () => {
  expect(problems(cluster('online', 'online'))).toMatchObject([{ code: 'no-fault-tolerance' }])
  expect(verdict(cluster('online'))).toMatchObject({ look: 'warning' })
  expect(verdict(cluster('online', 'online', 'online')).title).toBe('Healthy')
})

test('unknown alerts are not healthy', () => {
  expect(verdictOf(tilesOf(), [], 0, ['two']).text).toBe('Not available: Alerts of two.')
  expect(verdictOf(tilesOf(), [], 0, null).title).toBe('The status is incomplete')
})

test.each<[string, object, NodeAlert[]]>([
  ['no backup', { backups: { ...backups, last: [] } }, [alert('backup-missing')]],
  [
    'a failing backup',
    { backups: { ...backups, last: [] } },
    [alert('backup', grave), alert('backup-missing')],
  ],
  ['only a damaged backup', { backups: { ...backups, last: [], failedTest: {} } }, [alert('backup-test')]],
  ['no copy', { backups: { ...backups, outside: null } }, [alert('backup-stick')]],
  [
    'a copy that has missed a whole run',
    { backups: { ...backups, outside: { ...backups.outside, createdAt: now - 49 * hourMs } } },
    [alert('backup-copy'), alert('backup-copy-overdue')],
  ],
  ['a full disk', { status: { ...status, diskFreeBytes: 4 } }, [alert('disk')]],
  [
    'an expiring certificate',
    { status: { ...status, certificateExpiresAt: now + hourMs } },
    [alert('certificate')],
  ],
  [
    'a monitored device',
    { status: { ...status, devices: { ...status.devices, offlineWatched: 1 } } },
    [alert('device-offline:d_1')],
  ],
  ['a lost node', cluster('online', 'online', 'unreachable'), [alert('node-unreachable', { node: 'n2' })]],
  [
    'a lost quorum',
    cluster('online', 'unreachable'),
    [
      alert('quorum', { node: 'n0' }),
      alert('unfit', { node: 'n0' }),
      alert('node-unreachable', { node: 'n1' }),
    ],
  ],
  [
    'a lost site',
    { nodes: [node('pier', 'edge', 'unreachable')] },
    [alert('site-disconnected', { node: 'pier' })],
  ],
])('%s is one problem, before and after the nodes raise their alerts', (_name, change, alerts) => {
  const [found] = problems(change)
  expect(verdict(change).title).toMatch(/^1 problem needs/)
  const level = alerts[0]?.level === 'alert' ? 'alert' : found?.level
  expect(problems(change, alerts)).toMatchObject([{ message: alerts[0]?.message, level }])
})

test('different problems stay apart', () => {
  const change = { status: { ...status, diskFreeBytes: 15 }, backups: { ...backups, outside: null } }
  const alerts = [alert('disk', { node: 'two' }), alert('backup')]
  expect(problems(change, alerts).map(({ code, nodes }) => [code, ...nodes])).toEqual([
    ['disk', 'two'],
    ['backup', 'one'],
    ['backup-copy-overdue'],
    ['disk', 'one'],
  ])
})

test('equal alerts of several nodes, and a summary with its subjects, are one problem each', () => {
  const alerts = [
    alert('clock'),
    alert('clock', { node: 'two' }),
    alert('duty-unreachable:crew'),
    alert('duty-unreachable:crew:p_1', grave),
  ]
  expect(
    problemsOf(alerts, [{ level: 'info', code: 'clock', node: 'one', message: 'behind' }]),
  ).toMatchObject([
    { code: 'duty-unreachable:crew', level: 'alert' },
    { code: 'clock', nodes: ['one', 'two'], level: 'warning' },
  ])
})

test('an overdue alarm leads the verdict, and stands for one alert of its channel', () => {
  expect(verdictOf(tilesOf(), [{ level: 'alert' }], 1)).toMatchObject({ title: '1 alarm is overdue' })
  const alerts = ['pumps:1', 'pumps:2', 'gate:3'].map((suffix) => alert(`alarm-unanswered:${suffix}`))
  const left = problemsOf(alerts, [], [{ channel: { id: 'c_1', name: 'pumps' } }, { channel: null }])
  expect(left.map(({ code }) => code)).toEqual(['alarm-unanswered:pumps:2', 'alarm-unanswered:gate:3'])
})

test('a channel that rings nobody is a warning', () => {
  expect(tile('reach')).toMatchObject({ value: '3 of 9', findings: [] })
  expect(verdict({ alarms: { ...alarms, silentChannels: list(1) } }).look).toBe('warning')
})

test('an unanswered question is not green', () =>
  expect(verdict({ backups: undefined })).toMatchObject({
    look: 'warning',
    text: 'Not available: Last backup.',
  }))

test('a lost node is a warning, a lost quorum is grave, and a disconnected site is named', () => {
  const oneLost = cluster('online', 'online', 'unreachable')
  expect(tile('nodes', oneLost)).toMatchObject({ value: '2 of 3 online', detail: 'Not online: n2' })
  expect(verdict(oneLost).look).toBe('warning')
  expect(verdict(cluster('online', 'unreachable', 'unreachable')).look).toBe('danger')
  expect(tile('sites', { nodes: [node('pier', 'edge', 'unreachable')] })?.detail).toBe('Link down: pier')
})

test('regression: without a backup, the time of the last one is "None"', () =>
  expect(tile('backup', { backups: { ...backups, last: [] } })?.value).toBe('None'))
