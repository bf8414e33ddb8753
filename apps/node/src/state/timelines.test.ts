import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { limits } from '@holdfast/api/contract/limits'
import { clusterMigrations, openDatabase } from '@holdfast/db'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { TestMachine } from './machine-fixture.ts'
import {
  beginForkedTimeline,
  beginRunAgain,
  beginTimeline,
  currentTimeline,
  firstTimeline,
  isWhole,
  keptTimelines,
  sharedWith,
} from './timelines.ts'

const heads = (machine: TestMachine): number[] =>
  machine.db.prepare('SELECT head FROM channel ORDER BY no').pluck().all() as number[]
const say = (machine: TestMachine, channelNo: number, count: number, tag: string): void => {
  for (let i = 0; i < count; i += 1)
    machine.apply([[0, channelNo, 1, `${tag}-${channelNo}-${i}`, 'x', 0, null]])
}
let runs = 0
/** Another process on the same folder. */
const start = (machine: TestMachine): string => {
  machine.restart()
  runs += 1
  machine.machine.startRun(`run${runs}`.padEnd(8, '_'))
  return currentTimeline(machine.db)
}

test('a survivor begins a branch, and knows what it shares with those before', () => {
  using machine = new TestMachine().setUp().populate()
  machine.machine.adopt('1-a', { revision: 0, versions: {}, survivor: false })
  expect(currentTimeline(machine.db)).toBe(firstTimeline)
  expect(sharedWith(machine.db, firstTimeline)).toBeNull()

  say(machine, 1, 3, 'first')
  const [one = 0, two = 0] = heads(machine)
  machine.machine.adopt('2-b', { revision: 9, versions: { n1: 1 }, survivor: true })
  expect(currentTimeline(machine.db)).toBe('2-b')
  say(machine, 1, 2, 'second')
  say(machine, 2, 1, 'second')
  machine.machine.adopt('3-c', { revision: 12, versions: { n1: 2 }, survivor: true })
  say(machine, 2, 4, 'third')

  expect(currentTimeline(machine.db)).toBe('3-c')
  const fromFirst = sharedWith(machine.db, firstTimeline)
  const fromSecond = sharedWith(machine.db, '2-b')
  expect([fromFirst?.(1), fromFirst?.(2)]).toEqual([one, two])
  expect([fromSecond?.(1), fromSecond?.(2)]).toEqual([one + 2, two + 1])
  // A channel that was not there yet, and a branch that is not one of this past.
  expect(fromSecond?.(999)).toBe(0)
  expect(sharedWith(machine.db, '2-other')?.(1)).toBe(0)

  machine.restart()
  expect(currentTimeline(machine.db)).toBe('3-c')
  expect(sharedWith(machine.db, '2-b')?.(2)).toBe(two + 1)
})

test('the oldest branches are forgotten, and places on them are then worth nothing', () => {
  using machine = new TestMachine().setUp().populate()
  say(machine, 1, 3, 'first')
  machine.db.exec('BEGIN')
  for (let n = 1; n <= keptTimelines + 1; n += 1) beginTimeline(machine.db, { id: `${n}-x`, at: n })
  // The same one twice is one.
  beginTimeline(machine.db, { id: `${keptTimelines + 1}-x`, at: 99 })
  machine.db.exec('COMMIT')
  const shared = (timeline: string) => sharedWith(machine.db, timeline)?.(1)
  expect(shared(`${keptTimelines}-x`)).toBe(heads(machine)[0])
  expect(shared('2-x')).toBe(heads(machine)[0])
  expect([shared('1-x'), shared(firstTimeline)]).toEqual([0, 0])
})

/** What a copy of the folder is: another machine on the same bytes. */
function copyOf(machine: TestMachine): TestMachine {
  const copy = new TestMachine()
  copy.db.close()
  machine.db.pragma('wal_checkpoint(TRUNCATE)')
  cpSync(machine.file, copy.file)
  for (const end of ['-wal', '-shm']) cpSync(`${machine.file}${end}`, `${copy.file}${end}`, { force: true })
  copy.db = openDatabase(copy.file, { role: 'writer', synchronous: 'NORMAL' })
  copy.restart()
  return copy
}

test('a folder that is put back shares with its clients what it had when it was copied', () => {
  using machine = new TestMachine().setUp().populate()
  start(machine)
  say(machine, 1, 3, 'kept')
  using old = copyOf(machine)
  const [kept = 0] = heads(machine)
  const running = currentTimeline(machine.db)
  say(machine, 1, 2, 'lost')
  const next = start(machine)
  say(machine, 1, 2, 'lost too')

  start(old)
  say(old, 1, 9, 'new')
  // Of a client that came before the copy was made and saw more, and of one that came when the run was another.
  expect(sharedWith(old.db, running)?.(1)).toBe(kept)
  expect(sharedWith(old.db, next)?.(1)).toBe(kept)
  // Later starts change nothing of that.
  start(old)
  expect(sharedWith(old.db, next)?.(1)).toBe(kept)
})

test('a client of a copy that ran elsewhere goes back to before the copy was made', () => {
  using machine = new TestMachine().setUp().populate()
  start(machine)
  const [before = 0] = heads(machine)
  say(machine, 1, 2, 'in both')
  using copy = copyOf(machine)
  const elsewhere = start(copy)
  say(copy, 1, 9, 'of the copy')
  say(machine, 1, 3, 'of the original')
  start(machine)
  // Only the copy knows that two more are the same.
  expect(sharedWith(machine.db, elsewhere)?.(1)).toBe(before)
})

test('a run that ended in order has all that its clients can have, unless a cluster goes on with it', () => {
  using machine = new TestMachine().setUp().populate()
  const [killed, ended] = [start(machine), start(machine)]
  machine.machine.endRun()
  const last = start(machine)
  const whole = [killed, ended, last, firstTimeline].map((id) => isWhole(machine.db, id))
  expect(whole).toEqual([false, true, false, false])
  machine.machine.endRun()
  machine.restart()
  machine.machine.adopt('1-a', { revision: 0, versions: {}, survivor: false })
  machine.machine.adopt('2-b', { revision: 9, versions: {}, survivor: true })
  expect(isWhole(machine.db, last)).toBe(false)
})

test('a run that was set back together with its process begins again where it began', () => {
  using machine = new TestMachine().setUp().populate()
  say(machine, 1, 3, 'before')
  const [before] = heads(machine)
  const run = start(machine)
  say(machine, 1, 3, 'during')
  beginRunAgain(machine.db, { random: 'again___', at: 5 })
  expect(currentTimeline(machine.db)).not.toBe(run)
  expect(sharedWith(machine.db, run)?.(1)).toBe(before)
})

/** Everything that can happen to a folder and its copies; the entries of channel 1 tell two pasts apart. */
const step = fc.oneof(
  fc.record({ do: fc.constant('say' as const), on: fc.nat(3), count: fc.integer({ min: 1, max: 3 }) }),
  fc.record({ do: fc.constant('start' as const), on: fc.nat(3), isOrderly: fc.boolean() }),
  fc.record({ do: fc.constant('copy' as const), on: fc.nat(3) }),
)

test('whatever was copied, set back and started: no client is told to share an entry that is another one', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
      using all = new DisposableStack()
      const machines = [all.use(new TestMachine().setUp().populate())]
      const entries = (machine: TestMachine) =>
        machine.db
          .prepare('SELECT clientId FROM message WHERE key / 4294967296 = 1 ORDER BY key')
          .pluck()
          .all() as string[]
      /** A client of each moment: the branch it was told and what it had been given. */
      const clients: { timeline: string; had: string[] }[] = []
      start(machines[0]!)
      for (const [i, each] of steps.entries()) {
        const machine = machines[each.on % machines.length]!
        if (each.do === 'say') say(machine, 1, each.count, `s${i}`)
        else if (each.do === 'start') {
          if (each.isOrderly) machine.machine.endRun()
          start(machine)
        } else if (machines.length < 4) {
          const copy = all.use(copyOf(machine))
          start(copy)
          machines.push(copy)
        }
        clients.push({ timeline: currentTimeline(machine.db), had: entries(machine) })
      }
      for (const machine of machines) {
        const now = entries(machine)
        for (const { timeline, had } of clients) {
          expect(timeline.length).toBeLessThanOrEqual(limits.branchLength)
          if (isWhole(machine.db, timeline)) expect(now.slice(0, had.length)).toEqual(had)
          const shared = sharedWith(machine.db, timeline)
          const upTo = Math.min(shared === null ? had.length : shared(1), had.length)
          expect(now.slice(0, upTo)).toEqual(had.slice(0, upTo))
        }
      }
    }),
    { numRuns: 12 },
  )
})

test('branches that stood in a setting come along', () => {
  using machine = new TestMachine().setUp().populate()
  const { db } = machine
  db.prepare("INSERT INTO setting (key, value, updatedAt) VALUES ('branches', ?, 0)").run(
    JSON.stringify([
      { id: '2-b', at: 5, heads: [1, 7, 2, 4] },
      { id: '3-c', at: 6, heads: [1, 9, 2, 4] },
    ]),
  )
  const sql = readFileSync(join(clusterMigrations, '0004_branches', 'migration.sql'), 'utf8')
  db.exec(sql.slice(sql.indexOf('INSERT INTO "branch"')))
  expect(currentTimeline(db)).toBe('3-c')
  expect([1, 2, 3].map((no) => sharedWith(db, firstTimeline)?.(no))).toEqual([7, 4, 0])
  expect([1, 2, 3].map((no) => sharedWith(db, '2-b')?.(no))).toEqual([9, 4, 0])
  expect(db.prepare("SELECT count(*) FROM setting WHERE key = 'branches'").pluck().get()).toBe(0)
})

test('a branch can begin with less than there is: where two states had parted before', () => {
  using machine = new TestMachine().setUp().populate()
  say(machine, 1, 3, 'shared')
  const [shared = 0, other = 0] = heads(machine)
  say(machine, 1, 5, 'only here')
  machine.db.exec('BEGIN')
  beginForkedTimeline(machine.db, { id: 'f-1', at: 9, shared: [[1, shared]] })
  machine.db.exec('COMMIT')
  const fromFirst = sharedWith(machine.db, firstTimeline)
  expect([fromFirst?.(1), fromFirst?.(2)]).toEqual([shared, other])
})
