import type { Caller } from '@holdfast/api/contract/calls'
import { parseDuration } from '@holdfast/api/contract/duration'
import { heartbeatIntervalMs } from '@holdfast/api/contract/heartbeats'
import { expect, test } from 'vitest'
import { JobClock, startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { defaultSource } from '../../../state/source-table.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import { testFaults } from '../intake/node-faults-fixture.ts'
import { HeartbeatAlarms, type HeartbeatAlarmsOptions } from './heartbeat-alarms.ts'
import { Heartbeats, type HeartbeatsOptions } from './heartbeats.ts'
import { excuse, failureText, isOverdue, merge, noSilence, type Watch } from './watch.ts'

const [hourMs, dayMs] = [3_600_000, 86_400_000]
const newWatch = (fields: Partial<Watch> = {}): Watch => ({
  ...{ program: 'p', setAt: 1, version: 1, beatAt: 1, site: null },
  ...noSilence,
  ...fields,
})

/** A single node with 1 program, whose interval is 10 s. */
async function singleNode() {
  const clock = new JobClock()
  const log = testFaults({ clock })
  const { program, channel } = log
  const state = { readOnly: null as string | null, tokens: [{}], channels: [channel], savedWatches: 0 }
  const saved = new Map<string, string>()
  const perform: Conversations['perform'] = (_, { t }, settled) => {
    log.posts.push(t)
    log.remove()
    settled(null, { seq: 0 }, 0)
  }
  const options = {
    ...{ ...log, clock, edgeId: null, isWorker: false, closed: () => null },
    conversations: { perform },
    log: { readIndex: async () => {} },
    standing: { remoteCore: null, peers: null, leads: () => true, readOnly: () => state.readOnly },
    values: {
      read: (key: string) => ({ value: JSON.parse(saved.get(key) ?? 'null') }),
      note: (key: string, value: unknown) => {
        saved.set(key, JSON.stringify(value))
        if (key === 'heartbeats') state.savedWatches += 1
      },
    },
    directory: {
      ...log.directory,
      edges: new Map(),
      nodes: new Map(),
      sources: { get: () => ({ ...defaultSource, heartbeatEveryMs: 10_000, heartbeatSetAt: 1 }) },
      programs: () => [...log.directory.people.values()],
      channelsOf: () => state.channels,
      sessionsOf: () => state.tokens,
    },
  } as unknown as HeartbeatsOptions & HeartbeatAlarmsOptions
  const boot = () => {
    const heartbeats = new Heartbeats(options)
    const alarms = new HeartbeatAlarms({ ...options, heartbeats })
    heartbeats.start()
    alarms.start()
    log.listener.changed = (id) => alarms.committed.alarm?.([id])
    return { heartbeats, alarms, ...startJobs({ jobs: [...heartbeats.jobs, ...alarms.jobs] }, { clock }) }
  }
  let running = boot()
  const caller = { personId: 'p' } as Caller
  return {
    ...{ clock, state, program, saved, log },
    beat: (address = '') => running.heartbeats.heard('p', address),
    fail: (message: string) => running.alarms.failed(caller, { exitStatus: null, message }),
    succeed: () => {
      running.heartbeats.heard('p', '', { isSuccess: true })
      return running.alarms.succeeded(caller)
    },
    /** Makes the program a device with these addresses. */
    listAddresses: (...networks: string[]) => {
      log.directory.people.set('p', { ...program, can: ['post', 'device'], networks })
      running.heartbeats.committed.person?.(['p'])
    },
    commit: () => running.heartbeats.committed.person?.(['p']),
    view: () => running.heartbeats.view('p'),
    alerts: () => running.alerts.list().map(({ code }) => code),
    postsWithin: async (ms: number) => {
      await clock.advance(ms)
      return log.posts.splice(0)
    },
    crash: async (downMs: number) => {
      await running.stop()
      await clock.advance(downMs)
      running = boot()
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

test('regression: each listed address that has sent a beat raises its own alarm', async () => {
  const node = await singleNode()
  node.listAddresses('10.0.0.1', 'FD00:0::2/128', '10.0.0.3', '10.0.1.0/24')
  const beating = async (...addresses: string[]) => {
    const posts: string[] = []
    for (let round = 0; round < 5; round++) {
      for (const address of addresses) node.beat(address)
      posts.push(...(await node.postsWithin(5000)))
    }
    return posts
  }
  expect(await beating('::ffff:10.0.0.1', 'fd00::2', '10.0.1.9')).toEqual([])
  expect(await beating('10.0.0.1')).toEqual(['alarm'])
  expect(node.log.ringing()).toEqual([expect.stringContaining('Pump (fd00::2) has sent nothing')])
  expect(node.view()).toMatchObject({ state: 'missing', missingAddresses: ['fd00::2'] })
  node.log.acknowledge()
  await node.crash(0)
  expect(await beating()).toEqual(['alarm'])
  expect(node.log.keys()).toEqual(['holdfast-heartbeat:fd00::2', 'holdfast-heartbeat:10.0.0.1'])
  expect(await beating('10.0.0.1', 'fd00::2')).toEqual(['clear', 'clear'])
  expect(node.view()?.state).toBe('healthy')

  expect(await beating('10.0.0.1')).toEqual(['alarm'])
  node.listAddresses('10.0.0.1')
  expect(await beating('10.0.0.1')).toEqual(['cancelAlarm', 'post'])
  expect(await beating()).toEqual(['alarm'])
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
    node.saved.clear()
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

test('suspension and revocation pause monitoring', async () => {
  const node = await singleNode()
  node.program.status = 'suspended'
  node.commit()
  expect(await node.postsWithin(60_000)).toEqual([])
  node.program.status = 'active'
  node.commit()
  expect(await node.postsWithin(10_000)).toEqual([])
  expect(await node.postsWithin(5000)).toEqual(['alarm'])
  node.state.tokens = []
  node.commit()
  expect(await node.postsWithin(60_000)).toEqual(['cancelAlarm', 'post'])
  expect(node.view()?.state).toBe('paused')
  node.state.tokens = [{}]
  node.commit()
  expect(await node.postsWithin(60_000)).toEqual(['alarm'])
  expect(node.alerts()).toEqual([])
})

test('a deleted alarm rings again while the sender is dead', async () => {
  const node = await singleNode()
  expect(await node.postsWithin(60_000)).toEqual(['alarm'])
  for (const isTaken of [false, true]) {
    if (isTaken) node.log.acknowledge()
    expect(await node.postsWithin(60_000)).toEqual([])
    node.log.remove()
    expect(await node.postsWithin(1000)).toEqual(['alarm'])
  }
})

test('a taken alarm whose row lacks its state and occurrence outlasts a restart, and gets its all-clear', async () => {
  const node = await singleNode()
  node.beat()
  expect(await node.postsWithin(60_000)).toEqual(['alarm'])
  node.log.acknowledge()
  node.log.dropStates()
  await node.crash(0)
  expect(await node.postsWithin(60_000)).toEqual([])
  node.beat()
  expect(await node.postsWithin(1000)).toEqual(['clear'])
})

test('a failure rings until a success, again after an acknowledgement, and clears nothing', async () => {
  const node = await singleNode()
  for (let retry = 0; retry < 2; retry++) await node.fail('No space')
  node.beat()
  expect(await node.postsWithin(1000)).toEqual(['alarm'])
  expect(node.view()?.state).toBe('failed')
  node.log.acknowledge()
  await node.fail('No space')
  expect(node.log.ringing()).toEqual(['Heartbeat failed: Pump has reported a failure.\nNo space'])
  expect(await node.postsWithin(60_000)).toEqual(['alarm', 'alarm'])
  await node.fail('No tape')
  expect(await node.postsWithin(60_000)).toEqual(['alarm'])
  expect(node.log.ringing()).toHaveLength(2)
  await node.succeed()
  expect(await node.postsWithin(1000)).toEqual(['clear', 'clear'])
  expect([node.log.ringing(), node.view()?.state]).toEqual([[], 'healthy'])
})

test('a long message keeps its start and its end', () => {
  const text = failureText('Failed.', `start ${'x'.repeat(100_000)} end`)
  expect(text).toMatch(/^Failed\.\nstart x+\n\[…\]\nx+ end$/)
  expect(text.length).toBeLessThan(2100)
})

test('an idle node neither reads alarms nor saves watches, and a crash keeps the silence', async () => {
  const node = await singleNode()
  node.beat()
  await node.clock.advance(60_000)
  const work = () => [node.log.counts.reads, node.state.savedWatches]
  const before = work()
  await node.clock.advance(hourMs / 6)
  expect(work()).toEqual(before)
  await node.crash(0)
  await node.clock.advance(5000)
  expect(JSON.parse(node.saved.get('heartbeats') ?? '')[0].silentMs).toBeGreaterThan(hourMs / 6)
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
  const parse = (text: string) => parseDuration(text, heartbeatIntervalMs.max, heartbeatIntervalMs.min)
  expect(['10s', '5w', '1.5h', '10 min'].map(parse)).toEqual([10_000, 3_024_000_000, 5_400_000, 600_000])
  for (const text of ['9s', '36d', '10']) expect(() => parse(text)).toThrow('10s to 35d')
})
