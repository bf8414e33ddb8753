/** Replication under an hourly cap, to an edge node that gets the channels of a group. */
import { writeFileSync } from 'node:fs'
import { lineClasses } from '@holdfast/api/contract/edges'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../../test/effort.ts'
import type { StateFrame } from '../../../../edge/link/protocol.ts'
import { Replica } from '../../../../edge/replica/replica.ts'
import { idOf, owner, type TestMachine } from '../../../../state/machine-fixture.ts'
import { machinePool } from '../../../../state/machine-pool-fixture.ts'
import { beginRun } from '../../../../state/timelines.ts'
import { positionSchema } from '../link/link-handshake.ts'
import { Feed } from './feed.ts'
import { Replicator } from './replicator.ts'

const populated = machinePool()
const empty = machinePool(() => {})

const edgeId = idOf('e', 1)
/** By their numbers. Only Anna is of the site's group. */
const [olga, anna, ben] = [1, 2, 3]
/** Olga and Ben are in them. */
const channels = [4, 5, 6] as const
const long = 'a'.repeat(9000)
/** No test has so many: home says something without end. */
const mostFrames = 2000

/** Home, an edge node and their line. The follower hears of commits as it does in a node. */
class Site implements Disposable {
  readonly core = populated()
  readonly edge = empty()
  readonly state = new Replica(this.edge.db)
  isTextUsedUp = false
  room = 100_000
  /** How far the clock of the node with the line is ahead of the one that dates entries. */
  aheadMs = 0
  /** Added to the edge node's `place`. */
  isLive = false
  /** Of all frames, before compression. */
  bytes = 0
  /** Questions of this line without an answer. */
  readonly asked = new Set<number>()
  #follower: Replicator | null = null
  #parts: StateFrame[] = []
  #now = 10_000

  constructor() {
    const usual = { kind: 'open', topic: '', directKey: null, retentionDays: null, groups: [] }
    const members = [olga, ben].map((no) => idOf('p', no))
    for (const no of channels)
      this.control('channel.create', { ...usual, id: idOf('c', no), name: `c${no}`, members })
    const groups = [idOf('g', 9)]
    this.control('group.create', { id: groups[0], name: 'crew', description: '', members: [idOf('p', anna)] })
    beginRun(this.core.db, { random: 'aaaaaaaa', at: 1 })
    const invited = { id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9, channels: null, groups, days: null }
    this.control('edge.invite', invited)
    this.follow()
  }

  /** One commit. @returns the sequence of the last entry that it has made */
  apply(...commands: unknown[][]): number | null {
    const { effects } = this.core.apply(commands, ++this.#now)
    const entries = effects.filter((effect) => effect.e === 'entries')
    for (const { channelNo, text } of entries)
      this.#follower?.written(channelNo, text.includes('"priority":"urgent"'))
    return entries.at(-1)?.head ?? null
  }

  control(name: string, payload: object): void {
    this.apply([4, name, owner, payload])
  }

  /** Anna joins a channel or leaves it. */
  move(no: number, isIn: boolean): void {
    const change = { id: idOf('c', no), members: [idOf('p', anna)], groups: [] }
    this.control(isIn ? 'channel.addMembers' : 'channel.removeMembers', change)
  }

  /** Anna writes at the site, the others at home. */
  say(no: number, by: number, body: string, isUrgent = false): number | null {
    const site = by === anna ? [null, null, 1] : []
    const seq = this.apply([0, no, by, `m${this.#now}`, body, isUrgent ? 2 : 0, null, ...site])
    if (seq === null || by !== anna || this.#follower === null) return seq
    this.asked.add(this.#now)
    this.#follower.answer([this.#now, seq, 0], [no, seq])
    return seq
  }

  /** @returns whether home has nothing more to say */
  follow(most = mostFrames): boolean {
    const follower = this.#follower ?? this.#connect()
    for (let frames = 0; frames < most; frames++) {
      let frame: StateFrame | null = null
      for (const kind of lineClasses) frame ??= follower.next(kind, this.room)
      if (frame === null) return true
      this.bytes += JSON.stringify(frame).length
      this.#parts.push(JSON.parse(JSON.stringify(frame)) as StateFrame)
      if (frame.index !== undefined) this.state.store(this.#parts.splice(0))
      for (const [n] of frame.answers ?? []) this.asked.delete(n)
      this.isLive ||= frame.live === true
    }
    return false
  }

  cut(): void {
    this.#follower = null
    this.#parts = []
    this.isLive = false
    this.asked.clear()
  }

  /** @returns what sets home back to now */
  backUp(): () => void {
    const copy = this.core.db.serialize()
    return () => {
      this.cut()
      this.core.db.close()
      writeFileSync(this.core.file, copy)
      this.core.restart()
      beginRun(this.core.db, { random: 'bbbbbbbb', at: ++this.#now })
    }
  }

  headThere(no: number): number {
    return new Map(this.state.place().heads).get(no) ?? 0
  }

  #connect(): Replicator {
    const { machine, db } = this.core
    this.#follower = new Replicator({
      ...{ edgeId, feed: new Feed(db, machine.directory), log: machine, directory: machine.directory },
      ...{ clock: { now: () => ++this.#now + this.aheadMs }, version: '1' },
      isTextUsedUp: () => this.isTextUsedUp,
    })
    const message = JSON.stringify({ t: 'place', place: this.state.place() })
    this.#follower.begin(positionSchema.parse(JSON.parse(message)).place)
    return this.#follower
  }

  [Symbol.dispose](): void {
    this.core[Symbol.dispose]()
    this.edge[Symbol.dispose]()
  }
}

const entriesOf = ({ db }: TestMachine, no: number) =>
  db
    .prepare('SELECT key, sender, clientId, kind, body, revision FROM message WHERE key >> 32 = ?')
    .raw()
    .all(no)

test('a site gets all queued entries without reconnecting, and urgent messages from the core are never queued', async () => {
  const no = fc.constantFrom(...channels)
  const step = fc.oneof(
    {
      weight: 5,
      arbitrary: fc.record({
        say: no,
        by: fc.constantFrom(anna, ben, olga),
        body: fc.constantFrom('short', long),
        isUrgent: fc.constantFrom(false, false, false, true),
      }),
    },
    { weight: 3, arbitrary: fc.record({ move: no, isIn: fc.constantFrom(true, true, false) }) },
    { weight: 4, arbitrary: fc.record({ frames: fc.constantFrom(1, 2, mostFrames) }) },
    { weight: 2, arbitrary: fc.constant({ cut: true }) },
    { weight: 2, arbitrary: fc.record({ edit: no }) },
    { weight: 1, arbitrary: fc.record({ expire: no, floor: fc.integer({ min: 1, max: 8 }) }) },
    {
      weight: 2,
      arbitrary: fc.record({
        isTextUsedUp: fc.boolean(),
        room: fc.constantFrom(1, 100_000),
      }),
    },
  )
  await fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 50, size: 'max' }), (steps) => {
      using site = new Site()
      const isThere = (no: number) => site.core.machine.directory.channelsByNo.get(no)?.members.has(anna)
      for (const no of channels) for (let i = 0; i < 3; i++) site.say(no, ben, long)
      site.isTextUsedUp = true
      /** The last urgent entry from home in each channel since it came to the site. */
      const urgent = new Map<number, number>()
      for (const step of steps)
        if ('say' in step) {
          const seq = site.say(step.say, step.by, step.body, step.isUrgent)
          if (seq !== null && step.isUrgent && step.by !== anna && isThere(step.say))
            urgent.set(step.say, seq)
        } else if ('edit' in step) {
          const target = site.say(step.edit, anna, 'first')
          if (target !== null) site.apply([1, step.edit, anna, `e${step.edit} ${target}`, target, long, 1])
        } else if ('move' in step) {
          site.move(step.move, step.isIn)
          if (!step.isIn) urgent.delete(step.move)
        } else if ('expire' in step) {
          site.control('channel.expire', { id: idOf('c', step.expire), floor: step.floor })
          if (step.floor > (urgent.get(step.expire) ?? 0)) urgent.delete(step.expire)
        } else if ('cut' in step) site.cut()
        else if ('room' in step) Object.assign(site, step)
        else if (site.follow(step.frames) || step.frames === mostFrames) {
          expect([site.follow(1), site.isLive, site.asked.size]).toEqual([true, true, 0])
          for (const [no, seq] of urgent) expect(site.headThere(no)).toBeGreaterThanOrEqual(seq)
        }
      site.isTextUsedUp = false
      expect([site.follow(), site.isLive, site.asked.size]).toEqual([true, true, 0])
      for (const no of channels.filter(isThere))
        expect(entriesOf(site.edge, no)).toEqual(entriesOf(site.core, no))
    }),
    { numRuns: cases(60) },
  )
})

test('regression: of edits that have gathered only the last comes with the text', () => {
  using site = new Site()
  site.move(4, true)
  const target = site.say(4, anna, 'first')
  site.follow()
  for (let i = 0; i < 40; i++) site.apply([1, 4, anna, `e${i}`, target, i < 39 ? `${i}` : long, 1])
  const [before, bodyThere] = [site.bytes, () => (entriesOf(site.edge, 4)[0] as unknown[])[4]]
  site.room = 1
  site.follow(3)
  expect(bodyThere()).toBe('first')
  site.room = 100_000
  site.follow()
  expect(bodyThere()).toBe(long)
  expect(site.bytes - before).toBeLessThan(2 * long.length)
})

test('regression: an urgent entry behind a join is new also when a slower clock has dated it', () => {
  using site = new Site()
  site.aheadMs = 1500
  site.isTextUsedUp = true
  site.say(5, ben, 'old', true)
  for (const no of [4, 5]) site.say(no, ben, long)
  site.follow()
  for (const no of [4, 5]) site.move(no, true)
  const seq = site.say(4, ben, 'fire', true)
  site.follow()
  expect([site.headThere(4), site.headThere(5)]).toEqual([seq, 0])
})

test('regression: an edit that came without text gets it when home has lost the later one', () => {
  using site = new Site()
  site.move(4, true)
  const target = site.say(4, ben, 'first')
  site.follow()
  site.apply([1, 4, ben, 'e1', target, 'second'])
  const restore = site.backUp()
  site.apply([1, 4, ben, 'e2', target, 'third'])
  site.room = 1
  site.follow(1)
  site.isTextUsedUp = true
  // A new line does not bring the text of the edit that waits.
  site.cut()
  site.follow()
  expect(entriesOf(site.edge, 4)[0]).toContain('first')
  restore()
  site.isTextUsedUp = false
  site.follow()
  expect(entriesOf(site.edge, 4)).toEqual(entriesOf(site.core, 4))
  expect(site.state.place().stale).toBeUndefined()
})

test('regression: a message does not keep the revision of an edit that home has lost', () => {
  using site = new Site()
  site.move(4, true)
  const target = site.say(4, ben, 'first')
  const restore = site.backUp()
  for (const id of ['e1', 'e2']) site.apply([1, 4, ben, id, target, 'lost'])
  site.follow()
  restore()
  site.apply([1, 4, ben, 'e3', target, 'second'])
  site.follow()
  site.cut()
  site.follow()
  expect(entriesOf(site.edge, 4)).toEqual(entriesOf(site.core, 4))
})

test('regression: a site does not ask for a message that has expired', () => {
  using site = new Site()
  const target = site.say(4, ben, 'first')
  const edit = site.apply([1, 4, ben, 'e1', target, 'second'])
  site.control('channel.expire', { id: idOf('c', 4), floor: edit })
  site.move(4, true)
  site.follow()
  expect([site.headThere(4), site.state.place().stale]).toEqual([edit, undefined])
})

test.each([true, false])(
  'a channel that leaves the scope is emptied, and backfilled on its return (outage: %s)',
  (hasOutage) => {
    using site = new Site()
    site.move(4, true)
    site.say(4, ben, 'first')
    site.follow()
    site.move(4, false)
    site.follow()
    expect(entriesOf(site.edge, 4)).toEqual([])
    if (hasOutage) site.cut()
    site.move(4, true)
    site.follow()
    expect(entriesOf(site.edge, 4)).toEqual(entriesOf(site.core, 4))
  },
)

test('regression: a channel that is back after a cut does not resend the entries that the site has', () => {
  using site = new Site()
  site.move(4, true)
  for (let i = 0; i < 3; i++) site.say(4, ben, long)
  site.follow()
  site.cut()
  site.move(4, false)
  // Up to 0.4.0, an edge node removed only the members.
  site.edge.db.prepare('DELETE FROM channel_member WHERE channelId = ?').run(idOf('c', 4))
  const before = site.bytes
  site.move(4, true)
  site.follow()
  const seq = site.say(4, ben, 'new')
  site.follow()
  expect(site.headThere(4)).toBe(seq)
  expect(site.bytes - before).toBeLessThan(long.length)
})

test('regression: an urgent entry takes the backfill along even if the link drops before its turn', () => {
  using site = new Site()
  site.isTextUsedUp = true
  for (const no of channels) {
    site.say(no, ben, long)
    site.move(no, true)
  }
  site.follow()
  const urgent = channels.map((no) => site.say(no, ben, 'fire', true))
  site.room = 1
  site.follow(1)
  site.cut()
  site.follow()
  expect(channels.map((no) => site.headThere(no))).toEqual(urgent)
})

test('regression: a long backfill does not delay another channel', () => {
  using site = new Site()
  for (let i = 0; i < 20; i++) site.say(4, ben, long)
  const last = site.say(5, ben, long)
  for (const no of [4, 5]) site.move(no, true)
  site.room = 1000
  site.follow(4)
  expect(site.headThere(4)).toBeLessThan(20)
  expect(site.headThere(5)).toBe(last)
})
