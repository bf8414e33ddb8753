/** Connection history and offline alerts, over the real state machine and presence. */

import { connectionsKept, devicesQuery } from '@holdfast/api/contract/devices'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Log } from '../../../log/log.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { JobRunner } from '../../../platform/jobs/job-runner.ts'
import { createLogger } from '../../../platform/logger.ts'
import { Directory, type EdgeRecord, type SessionRecord } from '../../../state/directory.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { pendingApprovals } from '../../operations/alerts/approvals.ts'
import { lastSiteReader } from '../presence/last-sites.ts'
import { Presence } from '../presence/presence.ts'
import type { PresenceMessage } from '../presence/presence-peers.ts'
import { ConnectionRecorder, startupGraceMs } from './connection-recorder.ts'
import { deviceCounts } from './device-counts.ts'
import { maxOfflineAlerts, OfflineAlerts } from './offline-alerts.ts'
import { DeviceQueries } from './queries.ts'

const ben = idOf('p', 3)
const radio = idOf('d', 2)
const clock = { now: () => Date.now(), monotonic: () => performance.now() }
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms)
let machine: TestMachine

function enrol(n: number, personId = ben): void {
  machine.control('device.enrol', {
    id: idOf('d', n),
    personId,
    name: `Radio ${n}`,
    platform: 'Linux',
    thumbprint: `key${n}`,
    publicKey: '{}',
    certificate: { pem: 'pem', serial: '0a', expiresAt: 1e13 },
  })
}

beforeEach(() => {
  vi.useFakeTimers({ now: 1.9e12 })
  machine = new TestMachine().setUp().populate()
  enrol(2)
})
afterEach(() => {
  vi.useRealTimers()
  machine[Symbol.dispose]()
})

function startNode() {
  const { db } = machine
  const directory = new Directory(db)
  directory.load()
  directory.edges.set('e_1', { id: 'e_1', name: 'quarry', isGateway: false } as EdgeRecord)
  const log = { propose: () => {} } as unknown as Log
  const presence = new Presence({ directory, log, clock, site: 'main', lastSite: lastSiteReader(db) })
  const state = { leads: true, commands: 0 }
  const propose: Proposer['propose'] = async (name, _actor, payload) => {
    state.commands += 1
    return machine.control(name, payload)
  }
  const alerts = new Alerts(clock)
  const shared = { db, directory, presence, alerts, clock, leads: () => state.leads }
  const folder = { identity: { nodeName: 'alpha' } }
  const runner = new JobRunner({ ...shared, logger: createLogger({ level: 'silent' }) })
  for (const part of [
    new ConnectionRecorder({ ...shared, folder, proposer: { propose } }),
    new OfflineAlerts(shared),
  ]) {
    part.start()
    runner.start(part.jobs)
  }
  const queries = new DeviceQueries(db, presence)
  return {
    ...shared,
    state,
    queries,
    codes: () => alerts.list().map(({ code }) => code),
    offline: () => queries.list(devicesQuery.parse({ offline: true })).rows.map(({ id }) => id),
    connect(deviceId = radio) {
      const meta = { remote: '10.0.0.7' }
      const connection = {
        personId: ben,
        deviceId,
        client: 'radio/1.2',
        away: false,
        openedAt: clock.monotonic(),
        meta,
      }
      presence.connected(connection)
      return () => presence.disconnected(connection)
    },
  }
}

function crashAndRestart() {
  vi.clearAllTimers()
  return startNode()
}

test('records a connection with its origin, and lists the device as offline once it ends', async () => {
  const node = startNode()
  const startedAt = Date.now()
  const disconnect = node.connect()
  await pass(9000)
  const row = {
    startedAt,
    endedAt: null,
    address: '10.0.0.7',
    node: 'alpha',
    site: 'main',
    client: 'radio/1.2',
  }
  expect(node.queries.connections(radio)).toEqual([row])
  expect(node.offline()).toEqual([])
  disconnect()
  await pass(2000)
  const restarted = crashAndRestart()
  expect(restarted.queries.get(radio)).toMatchObject({
    lastSeenAt: startedAt + 9000,
    lastConnection: { ...row, endedAt: startedAt + 9000 },
  })
  expect(restarted.offline()).toEqual([radio])
  expect(restarted.queries.list(devicesQuery.parse({ text: '10.0.0.7' })).total).toBe(1)
})

test('a reconnect storm takes 1 command, and the history stays bounded', async () => {
  for (let n = 3; n < 40; n++) enrol(n)
  const node = startNode()
  for (let n = 3; n < 40; n++) node.connect(idOf('d', n))
  for (let round = 0; round < connectionsKept + 5; round++) {
    const disconnect = node.connect()
    await pass(20)
    disconnect()
    await pass(20)
  }
  await pass(10_000)
  expect(node.state.commands).toBe(1)
  expect(
    machine.db.prepare('SELECT count(*) FROM device_connection WHERE deviceId = ?').pluck().get(radio),
  ).toBe(connectionsKept)
})

test('closes a connection whose end was lost in a crash', async () => {
  startNode().connect()
  await pass(4000)
  const node = crashAndRestart()
  await pass(startupGraceMs + 2000)
  expect(node.queries.connections(radio)).toMatchObject([{ endedAt: expect.any(Number) }])
})

test('a device at an edge site has that site, and an outage is a gap in its history', async () => {
  const node = startNode()
  const since = Date.now()
  const device = { id: radio, client: 'radio/1.2', away: false, since, address: '192.168.4.2' }
  const whole = { round: 1, part: 0, last: true }
  const report = () =>
    node.presence.heard('e_1', { whole, people: [{ id: ben, seen: since, devices: [device] }] })
  report()
  await pass(10_000)
  const told: PresenceMessage[] = []
  node.presence.follow('e_2', (message) => told.push(message))
  expect(JSON.stringify(told)).toContain(radio)
  expect(JSON.stringify(told)).not.toContain('192.168.4.2')
  node.presence.unfollow('e_1')
  await pass(60_000)
  expect(node.presence.list().find(({ person }) => person === ben)).toMatchObject({
    state: 'offline',
    lastSite: 'quarry',
  })
  expect(lastSiteReader(machine.db)(ben)).toBe('quarry')
  report()
  await pass(2000)
  const origin = { node: 'quarry', site: 'quarry', address: '192.168.4.2' }
  expect(node.queries.connections(radio)).toMatchObject([
    { ...origin, startedAt: Date.now(), endedAt: null },
    { ...origin, startedAt: since, endedAt: since + 10_000 },
  ])
})

test('the leader alone alerts after the limit, and clears the alert on return', async () => {
  machine.control('device.setOfflineAlert', { id: radio, minutes: 5 })
  const node = startNode()
  node.connect()()
  await pass(4 * 60_000)
  expect(node.codes()).toEqual([])
  expect(deviceCounts(node)).toEqual({ approved: 1, pending: 1, offline: 1, offlineWatched: 1 })
  await pass(65_000)
  expect(node.codes()).toEqual([`device-offline:${radio}`])
  node.state.leads = false
  await pass(5000)
  expect(node.codes()).toEqual([])
  node.state.leads = true
  await pass(5000)
  expect(node.codes()).toHaveLength(1)
  node.connect()
  await pass(5000)
  expect(node.codes()).toEqual([])
})

test('a watched device that cannot sound raises the same alert, which a return without sound does not clear', async () => {
  machine.control('device.setOfflineAlert', { id: radio, minutes: 1 })
  const node = startNode()
  const tab = { personId: ben, deviceId: radio, client: 'tab', away: false, openedAt: 0 }
  const blocked = { ...tab, silent: 'sound-blocked' } as const
  node.presence.connected(blocked)
  await pass(55_000)
  expect(node.codes()).toEqual([])
  await pass(15_000)
  expect(node.alerts.list()).toMatchObject([
    { code: `device-offline:${radio}`, message: expect.stringContaining('cannot sound') },
  ])
  node.presence.connected(tab)
  await pass(5000)
  expect(node.codes()).toEqual([])
  for (const each of [tab, blocked]) node.presence.disconnected(each)
  await pass(startupGraceMs)
  node.presence.connected(blocked)
  await pass(10_000)
  expect(node.codes()).toEqual([`device-offline:${radio}`])
})

test('a watched device raises an alert 1 day before its last session ends', async () => {
  machine.control('device.setOfflineAlert', { id: radio, minutes: 5 })
  const node = startNode()
  node.connect()
  const day = 86_400_000
  const signIn = (n: number, expiresAt: number) => {
    const session = { id: idOf('s', n), personId: ben, tokenHash: `hash${n}`, deviceId: null, expiresAt }
    const times = { createdAt: expiresAt - 30 * day, usedAt: Date.now() }
    node.directory.sessions.set(session.id, {
      ...session,
      ...times,
      userAgent: '',
      shownOn: `${radio} `,
    } as SessionRecord)
  }
  signIn(8, Date.now() + day + 20_000)
  await pass(15_000)
  expect(node.codes()).toEqual([])
  await pass(10_000)
  expect(node.codes()).toEqual([`device-session-ending:${radio}`])
  signIn(9, Date.now() + 30 * day)
  await pass(5000)
  expect(node.codes()).toEqual([])
})

test('after a restart, devices get time to reconnect; many alerts are summarized', async () => {
  const people = [idOf('p', 1), idOf('p', 2), ben]
  for (let n = 3; n <= maxOfflineAlerts + 3; n++) {
    enrol(n, people[n % 3])
    machine.control('device.setOfflineAlert', { id: idOf('d', n), minutes: 1 })
  }
  const node = startNode()
  await pass(startupGraceMs - 5000)
  expect(node.codes()).toEqual([])
  await pass(10_000)
  expect(node.codes()).toHaveLength(maxOfflineAlerts + 1)
  expect(node.codes()).toContain('devices-offline')
})

test('erasing a person removes their connections, alerts and site', async () => {
  machine.control('device.setOfflineAlert', { id: radio, minutes: 5 })
  machine.control('device.update', { id: radio, site: 'north' })
  startNode().connect()()
  await pass(2000)
  const counts = () =>
    ['device_connection', 'offline_alert', 'last_site'].map((table) =>
      machine.db.prepare(`SELECT count(*) FROM ${table}`).pluck().get(),
    )
  expect(counts()).toEqual([1, 1, 1])
  machine.control('person.eraseAndKeepName', { id: ben })
  expect(counts()).toEqual([0, 0, 0])
})

test('the pending device of a suspended person waits for approval only after the account is resumed', () => {
  const waiting = () => {
    const node = startNode()
    const list = new DeviceQueries(node.db, node.presence).list({ status: 'pending', limit: 10, offset: 0 })
    const approvals = pendingApprovals(node, { role: 'owner', personId: idOf('p', 1) })
    return [list.total, deviceCounts(node).pending, approvals.filter(({ kind }) => kind === 'devices').length]
  }
  machine.control('person.suspend', { id: idOf('p', 2) })
  expect(waiting()).toEqual([0, 0, 0])
  machine.control('person.resume', { id: idOf('p', 2) })
  expect(waiting()).toEqual([1, 1, 1])
})
