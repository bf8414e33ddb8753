import { writeFileSync } from 'node:fs'
import type { LineClass } from '@holdfast/api/contract/edges'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../../test/effort.ts'
import { columnsOf, type ReplicatedKind } from '../../../../edge/link/replicated-tables.ts'
import { sensibleCommand } from '../../../../state/command-fixture.ts'
import { systemActor } from '../../../../state/commands.ts'
import { idOf, storedDirectory, TestMachine } from '../../../../state/machine-fixture.ts'
import { machinePool } from '../../../../state/machine-pool-fixture.ts'
import { beginRun } from '../../../../state/timelines.ts'
import { Feed } from './feed.ts'
import { Replicator } from './replicator.ts'
import { edgeId, TestEdge } from './replicator-fixture.ts'

const populated = machinePool()
const empty = machinePool(() => {})

const rows = ({ db }: TestMachine, sql: string) => db.prepare(sql).raw().all()
const select = (kind: ReplicatedKind, except: readonly string[] = []) =>
  `SELECT ${columnsOf(kind)
    .filter((name) => !except.includes(name))
    .map((name) => `"${name}"`)
    .join(', ')} FROM "${kind}" ORDER BY 1`

/** What both must have alike. */
function shared(machine: TestMachine): unknown {
  const directory = storedDirectory(machine.db)
  const channels = [...directory.channels.values()].map(({ id, head, floor, members }) => [
    id,
    head,
    floor,
    [...members]
      .map(([no, { role, from }]) => [no, role, from])
      .toSorted(([a], [b]) => Number(a) - Number(b)),
  ])
  return {
    channels: channels.toSorted(),
    people: rows(machine, select('person')),
    facts: rows(machine, select('channel', ['floor'])),
    nodes: rows(machine, select('node')),
    formerEdges: rows(machine, select('former_edge')),
    pins: rows(machine, 'SELECT key FROM pin ORDER BY key'),
    messages: rows(
      machine,
      'SELECT key, sender, clientId, at, kind, priority, target, revision, body, files, writtenAt, edge FROM message ORDER BY key',
    ),
  }
}

/** An outgoing webhook's initial position has no log index, so it is not replicated. Only the core delivers webhooks. */
const receiptsOfMembers = (core: TestMachine, machine: TestMachine) =>
  [...core.machine.directory.channels.values()].flatMap(({ no, members }) =>
    [...members.keys()]
      .filter((personNo) => !core.machine.directory.peopleByNo.get(personNo)?.pushTo)
      .map((personNo) =>
        machine.db
          .prepare(
            'SELECT channelNo, personNo, delivered, read FROM mark WHERE channelNo = ? AND personNo = ? AND delivered > 0',
          )
          .raw()
          .get(no, personNo),
      ),
  )

test('an edge node converges with the core after any history and a disconnection at any frame', async () => {
  const step = fc.record({
    commands: fc.array(sensibleCommand, { minLength: 1, maxLength: 6 }),
    frames: fc.constantFrom(0, 0, 1, 2, 100),
    isCut: fc.boolean(),
    isNewVersion: fc.integer({ min: 0, max: 9 }).map((n) => n === 0),
    room: fc.constantFrom(1, 100, 100_000),
    passedMs: fc.constantFrom(5000, 5000, 5000, 90 * 86_400_000),
  })
  await fc.assert(
    fc.property(fc.array(step, { minLength: 3, maxLength: 20 }), (steps) => {
      using core = populated()
      core.control('edge.invite', {
        id: edgeId,
        name: 'far',
        hash: 'far',
        channels: null,
        days: null,
        lifeMs: 9e9,
      })
      using edge = new TestEdge(core, empty())
      let [at, version] = [10_000, 1]
      for (const { commands, frames, isCut, isNewVersion, room, passedMs } of steps) {
        edge.room = room
        at += passedMs
        edge.hear(core.apply(commands, at).effects)
        if (!core.machine.directory.edges.has(edgeId)) return
        if (isNewVersion) {
          edge.cut()
          version += 1
        }
        edge.follow(frames, String(version))
        if (isCut) edge.cut()
      }
      edge.cut()
      edge.follow(10_000, String(version))
      expect(shared(edge.machine)).toEqual(shared(core))
      expect(receiptsOfMembers(core, edge.machine)).toEqual(receiptsOfMembers(core, core))
    }),
    { numRuns: cases(100) },
  )
})

test('an edge goes back with a home that was restored from a copy, and on with it', () => {
  using before = new TestMachine().setUp().populate()
  beginRun(before.db, { random: 'aaaaaaaa', at: 1 })
  before.control('edge.invite', {
    id: edgeId,
    name: 'far',
    hash: 'far',
    channels: null,
    days: null,
    lifeMs: 9e9,
  })
  const say = (core: TestMachine, body: string) => core.apply([[0, 1, 1, body, body, 0, null]])
  say(before, 'kept')
  const copy = before.db.serialize()
  using edge = new TestEdge(before)
  const kept = before.machine.directory.channelsByNo.get(1)?.head ?? 0
  before.apply([[1, 1, 1, 'edit', kept, 'edited']])
  say(before, 'lost')
  before.control('person.suspend', { id: idOf('p', 3) })
  edge.follow(100)
  expect(shared(edge.machine)).toEqual(shared(before))
  using after = new TestMachine()
  after.db.close()
  writeFileSync(after.file, copy)
  after.restart()
  beginRun(after.db, { random: 'bbbbbbbb', at: 2 })
  say(after, 'other')
  edge.cut()
  edge.core = after
  edge.follow(100)
  // The edited message comes on the next line.
  edge.cut()
  edge.follow(100)
  expect(shared(edge.machine)).toEqual(shared(after))
  expect(edge.state.place().stale).toBeUndefined()
})

test('times that were corrected come also to an edge that gets all records again', () => {
  using core = new TestMachine().setUp().populate()
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    ...{ channels: null, days: null },
  })
  using edge = new TestEdge(core)
  core.apply([[0, 1, 1, 'early', 'early', 0, null]], 90 * 86_400_000)
  edge.follow(1000)
  edge.cut()
  core.control('time.confirm', { at: 0 })
  edge.follow(1000, '2')
  expect(shared(edge.machine)).toEqual(shared(core))
})

test('an edge gets the sessions that were shown there, with the devices of their people, and no others', () => {
  using core = new TestMachine().setUp().populate()
  core.control('edge.invite', {
    id: edgeId,
    name: 'far',
    hash: 'far',
    channels: null,
    days: null,
    lifeMs: 9e9,
  })
  using edge = new TestEdge(core)
  expect(edge.follow(100)).toBe(true)
  const held = (table: string) => rows(edge.machine, `SELECT id FROM ${table} ORDER BY id`).flat()
  expect([held('session'), held('device')]).toEqual([[], []])
  core.apply([
    [4, 'edge.shown', { id: 'system', name: 'system', remote: '' }, { edge: edgeId, session: idOf('s', 1) }],
  ])
  expect(edge.follow(100)).toBe(true)
  expect([held('session'), held('device')]).toEqual([[idOf('s', 1)], [idOf('d', 1)]])
  core.control('session.end', { id: idOf('s', 1), reason: 'test' })
  edge.cut()
  edge.follow(100)
  expect(held('session')).toEqual([])
})

test('regression: an edge forgets a device that was revoked after its person had signed out', () => {
  using core = new TestMachine().setUp().populate()
  beginRun(core.db, { random: 'aaaaaaaa', at: 1 })
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    ...{ channels: null, days: null },
  })
  using edge = new TestEdge(core)
  const system = { id: 'system', name: 'system', remote: '' }
  core.apply([[4, 'edge.shown', system, { edge: edgeId, session: idOf('s', 1) }]])
  edge.follow(100)
  core.control('session.end', { id: idOf('s', 1), reason: 'signed out' })
  edge.follow(100)
  edge.cut()
  edge.follow(100)
  const devices = () => rows(edge.machine, 'SELECT id FROM device').flat()
  // With it they can sign in while the line is cut.
  expect(devices()).toEqual([idOf('d', 1)])
  core.control('device.revoke', { id: idOf('d', 1), reason: 'lost' })
  edge.follow(100)
  expect(devices()).toEqual([])
})

test('an edge gets what is set aside for the people who have signed in there, until they have decided', () => {
  using core = new TestMachine().setUp().populate()
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    ...{ channels: null, days: null },
  })
  using edge = new TestEdge(core)
  // Person 2 has session 1.
  const undelivered = (person: number, id: string) => {
    const message = { from: idOf('p', person), channel: idOf('c', 1), id, body: id, priority: 0, at: 5 }
    core.control('message.setAside', { node: 'far', messages: [{ ...message, reason: 'gone' }] })
  }
  const held = () =>
    rows(edge.machine, 'SELECT clientId FROM set_aside WHERE reason IS NOT NULL ORDER BY clientId').flat()
  undelivered(2, 'before')
  undelivered(3, 'of somebody else')
  edge.follow(100)
  expect(held()).toEqual([])
  core.apply([
    [4, 'edge.shown', { id: 'system', name: 'system', remote: '' }, { edge: edgeId, session: idOf('s', 1) }],
  ])
  edge.follow(100)
  undelivered(2, 'later')
  edge.follow(100)
  expect(held()).toEqual(['before', 'later'])
  edge.cut()
  const by = { id: idOf('p', 2), name: 'p2', remote: '' }
  expect(core.control('message.settle', { ids: ['before'] }, by)).toEqual({ value: 1 })
  edge.follow(100)
  expect(held()).toEqual(['later'])
  edge.cut()
  edge.follow(100, '2')
  expect(held()).toEqual(['later'])
})

test('an edge of a group has the channels of its people, and nobody in one that they have left', () => {
  using core = new TestMachine().setUp().populate()
  core.control('channel.removeMembers', { id: idOf('c', 1), members: [idOf('p', 3)], groups: [] })
  const group = { id: idOf('g', 9), name: 'crew', description: '' }
  core.control('group.create', { ...group, members: [idOf('p', 3)] })
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    ...{ channels: null, groups: [group.id], days: null },
  })
  using edge = new TestEdge(core)
  const { directory } = core.machine
  const peopled = () =>
    [...storedDirectory(edge.machine.db).channels.values()]
      .filter(({ members }) => members.size > 0)
      .map(({ id }) => id)
      .toSorted()
  const channelsOf = (person: number) =>
    [...directory.channelsOf(directory.people.get(idOf('p', person))?.no ?? 0)].map(({ id }) => id).toSorted()
  edge.follow(1000)
  expect(peopled()).toEqual(channelsOf(3))
  expect(channelsOf(3)).not.toEqual(channelsOf(2))
  core.control('group.addMembers', { id: group.id, members: [idOf('p', 2)] })
  core.control('group.removeMembers', { id: group.id, members: [idOf('p', 3)] })
  edge.rescope()
  edge.follow(1000)
  expect(peopled()).toEqual(channelsOf(2))
  // While it was away, too.
  edge.cut()
  core.control('group.addMembers', { id: group.id, members: [idOf('p', 3)] })
  core.control('group.removeMembers', { id: group.id, members: [idOf('p', 2)] })
  edge.follow(1000)
  expect(peopled()).toEqual(channelsOf(3))
})

test('regression: a channel that comes back to a site during a cut has its members there again', () => {
  using core = new TestMachine().setUp().populate()
  const [id, members] = [idOf('c', 9), [idOf('p', 1)]]
  const usual = { kind: 'group', topic: '', directKey: null, retentionDays: null, groups: [] }
  core.control('channel.create', { ...usual, id, name: 'back', members })
  core.apply([[0, core.machine.directory.channels.get(id)?.no ?? 0, 1, 'one', 'one', 0, null]])
  const group = { id: idOf('g', 9), members }
  core.control('group.create', { ...group, name: 'crew', description: '' })
  beginRun(core.db, { random: 'aaaaaaaa', at: 1 })
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    ...{ channels: null, groups: [group.id], days: null },
  })
  using edge = new TestEdge(core)
  const membersThere = () => storedDirectory(edge.machine.db).channels.get(id)?.members.size
  edge.follow(1000)
  core.control('group.removeMembers', group)
  edge.rescope()
  edge.follow(1000)
  expect(membersThere()).toBe(0)
  edge.cut()
  core.control('group.addMembers', group)
  edge.follow(1000)
  expect(membersThere()).toBe(1)
})

test('regression: on a narrow line channels take turns, and an urgent entry brings nothing along that is later', () => {
  using core = new TestMachine().setUp().populate()
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    ...{ channels: null, days: null },
  })
  const { machine } = core
  const follower = new Replicator({
    ...{ edgeId, feed: new Feed(core.db, machine.directory), log: machine, directory: machine.directory },
    ...{ clock: { now: () => machine.at }, version: '1', isTextUsedUp: () => false },
  })
  follower.begin({ index: 0, version: '', branch: '', heads: [] })
  while (follower.next('text', 100_000) !== null);
  for (const [channelNo, body] of [
    [1, 'urgent'],
    [1, 'a'],
    [1, 'b'],
    [2, 'other'],
  ] as const) {
    core.apply([[0, channelNo, 1, body, body, body === 'urgent' ? 2 : 0, null]])
    follower.written(channelNo, body === 'urgent')
  }
  const next = (kind: LineClass) => follower.next(kind, 1)?.entries?.[0]?.[2][0]?.[3]
  expect([next('urgent'), next('urgent')]).toEqual(['urgent', undefined])
  expect([next('text'), next('text'), next('text')]).toEqual(['other', 'a', 'b'])
})

test('what is urgent leaves first, and the rest waits when its hour is used up', () => {
  using core = new TestMachine().setUp().populate()
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    ...{ channels: null, days: null },
  })
  const { machine } = core
  let isTextUsedUp = false
  const follower = new Replicator({
    ...{ edgeId, feed: new Feed(core.db, machine.directory), log: machine, directory: machine.directory },
    ...{ clock: { now: () => machine.at }, version: '1', isTextUsedUp: () => isTextUsedUp },
  })
  follower.begin({ index: 0, version: '', branch: '', heads: [] })
  const bodies = (kind: LineClass) => {
    const all: unknown[] = []
    for (let frame = follower.next(kind, 1000); frame !== null; frame = follower.next(kind, 1000))
      all.push(...(frame.entries ?? []).flatMap(([, , entries]) => entries.map((entry) => entry[3])))
    return all
  }
  bodies('text')
  const say = (channelNo: number, body: string, priority = 0) => {
    core.apply([[0, channelNo, 1, body, body, priority, null]])
    follower.written(channelNo, priority === 2)
  }
  say(1, 'plain')
  say(2, 'before')
  say(2, 'urgent', 2)
  expect([bodies('urgent'), bodies('text')]).toEqual([['before', 'urgent'], ['plain']])
  isTextUsedUp = true
  say(1, 'held')
  say(2, 'urgent again', 2)
  expect(bodies('text')).toEqual(['urgent again'])
  isTextUsedUp = false
  expect(bodies('text')).toEqual(['held'])
})

test('an edge that gets some channels, and some days of them, gets nothing else', () => {
  const day = 86_400_000
  using core = new TestMachine().setUp().populate()
  core.apply([[0, 1, 1, 'old', 'old', 0, null]], 10 * day)
  core.apply([[0, 1, 1, 'new', 'new', 0, null]], 20 * day)
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    channels: [idOf('c', 1)],
    days: 5,
  })
  using edge = new TestEdge(core)
  edge.follow(100)
  const bodies = () =>
    rows(edge.machine, "SELECT body FROM message WHERE body <> 'hello' ORDER BY key").flat()
  expect(bodies()).toEqual(['new'])
  const known = storedDirectory(edge.machine.db)
  expect([...known.channels.keys()]).toEqual([idOf('c', 1)])
  core.apply([[0, 1, 1, 'next', 'next', 0, null]], 21 * day)
  edge.cut()
  edge.follow(100)
  expect(bodies()).toEqual(['new', 'next'])
  const channel = storedDirectory(edge.machine.db).channels.get(idOf('c', 1))
  expect(channel).toMatchObject({ head: 5, floor: 4 })
})

test('regression: an edge that claims to have other channels, or older days, learns nothing of them', () => {
  const day = 86_400_000
  using core = new TestMachine().setUp().populate()
  core.control('channel.create', {
    ...{
      id: idOf('c', 9),
      kind: 'group',
      name: 'secret-name',
      topic: '',
      directKey: null,
      retentionDays: null,
    },
    ...{ members: [idOf('p', 3)], groups: [] },
  })
  core.apply([[0, 1, 1, 'old', 'secret-past', 0, null]], 10 * day)
  core.apply([[0, 1, 1, 'new', 'of late', 0, null]], 20 * day)
  core.control('edge.invite', {
    ...{ id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9 },
    ...{ channels: [idOf('c', 1)], days: 5 },
  })
  using edge = new TestEdge(core)
  const heads = [...core.machine.directory.channelsByNo.keys()].map((no): [number, number] => [no, 1])
  const position = { ...edge.state.place(), heads }
  edge.state.place = () => position
  edge.follow(100)
  const learned = String(rows(edge.machine, 'SELECT name FROM channel UNION SELECT body FROM message'))
  expect(learned).toContain('of late')
  expect(learned.match(/secret-\w+/g)).toBeNull()
})

test('regression: a session reaches the edge also when the database is a commit ahead with its first use', () => {
  using core = new TestMachine().setUp().populate()
  core.control('edge.invite', {
    id: edgeId,
    name: 'far',
    hash: 'far',
    channels: null,
    days: null,
    lifeMs: 9e9,
  })
  const id = idOf('s', 90)
  const origin = { deviceId: null, userAgent: '', remote: '' }
  core.control('session.create', { id, personId: idOf('p', 1), tokenHash: 'h', expiresAt: 9e9, ...origin })
  using edge = new TestEdge(core)
  const has = () => storedDirectory(edge.machine.db).sessions.has(id)
  edge.follow(100)
  expect(has()).toBe(false)
  core.apply([[4, 'edge.shown', systemActor, { edge: edgeId, session: id }]], core.machine.at + 1)
  core.apply([[4, 'session.used', systemActor, { ids: [id] }]], core.machine.at + 1)
  edge.unheard = 1
  edge.follow(100)
  expect(has()).toBe(true)
})
