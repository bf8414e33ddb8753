import { expect, test } from 'vitest'
import { type BoardFacts, boardTiles } from './board.ts'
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
  lastCopy: { at: now, location: 'nas.internal' },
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

test('a recent copy off the machine makes the board green, and its location is shown', () => {
  expect(verdictOf(tilesOf(), [])).toMatchObject({ look: 'success', title: 'Healthy' })
  expect(tile('backup')).toMatchObject({ value: '3 h ago', detail: 'Copy: nas.internal' })
})

test.each([
  ['no backup', { last: [] }],
  ['no copy', { lastCopy: null }],
  ['a copy that has missed a whole run', { lastCopy: { at: now - 49 * hourMs, location: 'nas' } }],
])('%s leaves the data unprotected', (_name, change) => {
  expect(verdictOf(tilesOf({ backups: { ...backups, ...change } }), [])).toMatchObject({
    look: 'warning',
    title: 'Your data is not protected',
  })
})

test('an overdue alarm leads the verdict, and a channel that rings nobody is a warning', () => {
  const overdue = tilesOf({ alarms: { ...alarms, overdue: list(1) } })
  expect(verdictOf(overdue, [{ level: 'alert', code: 'disk' }], 1)).toMatchObject({
    look: 'danger',
    title: '1 alarm is overdue',
  })
  expect(tile('reach')).toMatchObject({ value: '3 of 9', condition: 'ok' })
  expect(verdictOf(tilesOf({ alarms: { ...alarms, silentChannels: list(1) } }), []).look).toBe('warning')
  expect(verdictOf(tilesOf({ alarms: undefined }), []).look).toBe('warning')
})

test('an unanswered question is not green', () => {
  expect(verdictOf(tilesOf({ backups: undefined }), [])).toMatchObject({
    look: 'warning',
    text: 'Check: Last backup.',
  })
})

test('a lost node is a warning, a lost quorum is grave, and a disconnected site is named', () => {
  const cluster = (...states: string[]) => ({
    nodes: states.map((state, n) => node(`n${n}`, 'member', state)),
  })
  expect(tile('nodes', cluster('online', 'online', 'unreachable'))).toMatchObject({
    value: '2 of 3 online',
    detail: 'Not online: n2',
    condition: 'warning',
  })
  expect(verdictOf(tilesOf(cluster('online', 'unreachable', 'unreachable')), []).look).toBe('danger')
  expect(tile('sites', { nodes: [node('pier', 'edge', 'unreachable')] })).toMatchObject({
    detail: 'Link down: pier',
    condition: 'warning',
  })
})

test('a full disk, an expiring certificate and a monitored device need attention', () => {
  const troubled = {
    ...status,
    diskFreeBytes: 4,
    certificateExpiresAt: now + 24 * hourMs,
    devices: { ...status.devices, offlineWatched: 1 },
  }
  expect(tilesOf({ status: troubled }).map(({ condition }) => condition)).toEqual([
    'ok',
    'ok',
    'ok',
    'ok',
    'ok',
    'danger',
    'warning',
    'warning',
  ])
})

test('regression: without a backup, the time of the last one is "Never"', () =>
  expect(tile('backup', { backups: { ...backups, last: [] } })?.value).toBe('Never'))
