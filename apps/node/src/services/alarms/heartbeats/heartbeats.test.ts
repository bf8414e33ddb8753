import { parseHeartbeatInterval } from '@holdfast/api/contract/heartbeats'
import Database from 'better-sqlite3'
import { expect, onTestFinished, test } from 'vitest'
import { JobClock, startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { version } from '../../../platform/version.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import { Heartbeats, type HeartbeatsOptions } from './heartbeats.ts'
import { excuse, isOverdue, merge, noSilence, type Watch } from './watch.ts'

const [hourMs, dayMs] = [3_600_000, 86_400_000]
const newWatch = (fields: Partial<Watch> = {}): Watch => ({
  ...{ program: 'p', setAt: 1, version: 1, beatAt: 1, site: null },
  ...noSilence,
  ...fields,
})

/** A single node with 1 program, whose interval is 10 s. */
async function singleNode() {
  const clock = new JobClock()
  const db = new Database(':memory:').exec('CREATE TABLE message (sender, clientId UNIQUE)')
  onTestFinished(() => void db.close())
  const program = {
    id: 'p',
    no: 1,
    name: 'pump',
    displayName: 'Pump',
    can: ['post'],
    role: 'member',
    status: 'active',
  }
  const channel = {
    id: 'c',
    no: 1,
    kind: 'group',
    archivedAt: null,
    members: new Map([[1, { role: 'member' }]]),
  }
  const state = { readOnly: null as string | null, saved: '[]', tokens: [{}], channels: [channel] }
  const posts: string[] = []
  const perform: Conversations['perform'] = (_, { t, id, ack, allClear }, settled) => {
    db.prepare('INSERT INTO message VALUES (1, ?)').run(id)
    posts.push(allClear ? 'clear' : ack ? 'alarm' : t)
    settled(null, { seq: posts.length }, 0)
  }
  const options = {
    ...{ clock, db, edgeId: null, isWorker: false, closed: () => null },
    conversations: { perform },
    log: { readIndex: async () => {} },
    standing: { home: null, peers: null, leads: () => true, readOnly: () => state.readOnly },
    values: {
      read: () => ({ value: JSON.parse(state.saved) }),
      note: (_: string, value: unknown) => Object.assign(state, { saved: JSON.stringify(value) }),
    },
    directory: {
      people: new Map([['p', program]]),
      nodes: new Map([['n', { version }]]),
      edges: new Map(),
      settings: new Map([['heartbeat.p', { everyMs: 10_000, setAt: 1 }]]),
      programs: () => [program],
      channelsOf: () => state.channels,
      sessionsOf: () => state.tokens,
    },
  } as unknown as HeartbeatsOptions
  const boot = async () => {
    const part = new Heartbeats(options)
    await part.start()
    return { part, ...startJobs(part, { clock }) }
  }
  let running = await boot()
  return {
    ...{ clock, state, program },
    beat: () => running.part.heard('p'),
    view: () => running.part.view('p'),
    alerts: () => running.alerts.list().map(({ code }) => code),
    postsWithin: async (ms: number) => {
      await clock.advance(ms)
      return posts.splice(0)
    },
    crash: async (downMs: number) => {
      await running.stop()
      await clock.advance(downMs)
      running = await boot()
    },
  }
}

test('each silence raises 1 alarm, and jitter raises none', async () => {
  const node = await singleNode()
  expect(await node.postsWithin(60_000)).toEqual(['alarm'])
  node.beat()
  expect(await node.postsWithin(1000)).toEqual(['clear'])
  for (const gapMs of [10_000, 11_400, 8700, 11_400]) {
    node.beat()
    expect(await node.postsWithin(gapMs)).toEqual([])
  }
  expect(await node.postsWithin(1600)).toEqual(['alarm'])
})

test('downtime, a lost quorum and clock jumps are no silence', async () => {
  const node = await singleNode()
  const loseQuorum = async () => {
    node.state.readOnly = 'no quorum'
    await node.clock.advance(60_000)
    node.state.readOnly = null
  }
  for (const fault of [() => node.crash(dayMs), loseQuorum]) {
    node.beat()
    node.clock.epochMs += 400 * dayMs
    await node.clock.advance(9000)
    await fault()
    expect(await node.postsWithin(11_000)).toEqual([])
  }
  expect(await node.postsWithin(6000)).toEqual(['alarm'])
})

test('a restore with an earlier clock neither repeats, clears nor hides an alarm', async () => {
  const node = await singleNode()
  const restore = () => {
    node.state.saved = '[]'
    node.clock.epochMs -= dayMs
    return node.crash(0)
  }
  node.beat()
  expect(await node.postsWithin(13_000)).toEqual(['alarm'])
  await restore()
  expect(node.view()?.state).toBe('missing')
  expect(await node.postsWithin(60_000)).toEqual([])
  node.beat()
  expect(await node.postsWithin(1000)).toEqual(['clear'])
  await restore()
  expect(await node.postsWithin(10_000)).toEqual([])
  expect(await node.postsWithin(10_000)).toEqual(['alarm'])
})

test('suspension and revocation pause monitoring, and a missing channel raises an alert', async () => {
  const node = await singleNode()
  node.program.status = 'suspended'
  expect(await node.postsWithin(60_000)).toEqual([])
  node.program.status = 'active'
  expect(await node.postsWithin(10_000)).toEqual([])
  expect(await node.postsWithin(3000)).toEqual(['alarm'])
  node.state.tokens = []
  expect(await node.postsWithin(60_000)).toEqual(['cancelAlarm', 'clearAlarm', 'send'])
  expect(node.view()?.state).toBe('paused')
  node.state.tokens = [{}]
  expect(await node.postsWithin(60_000)).toEqual(['alarm'])
  expect(node.alerts()).toEqual([])
  node.state.channels = []
  await node.clock.advance(120_000)
  expect(node.alerts()).toEqual(['job-failing:heartbeat-alarms'])
})

test('a daily job whose beat fell into downtime gets another day', () => {
  const watch = newWatch({ silentMs: 23.9 * hourMs })
  excuse(watch, 25 * hourMs)
  expect(isOverdue({ ...watch, silentMs: 48 * hourMs }, 25 * hourMs)).toBe(false)
})

test('hourly restarts do not hide a dead weekly job', () => {
  const watch = newWatch()
  for (; watch.silentMs <= 14 * dayMs; watch.silentMs += hourMs) excuse(watch, 7 * dayMs)
  expect(isOverdue(watch, 7 * dayMs)).toBe(true)
})

test('only a later beat shortens a silence', () => {
  const watch = newWatch({ version: 5, silentMs: 9000 })
  merge(watch, newWatch({ version: 4 }))
  merge(watch, newWatch({ version: 5 }))
  expect(watch.silentMs).toBe(9000)
  merge(watch, newWatch({ version: 6, site: 'pier' }))
  expect(watch).toMatchObject({ silentMs: 0, site: 'pier' })
})

test('an interval is 10 s to 35 days', () => {
  const parsed = ['10s', '5w', '9s', '36d', '10', '1.5h'].map(parseHeartbeatInterval)
  expect(parsed).toEqual([10_000, 35 * dayMs, null, null, null, null])
})
