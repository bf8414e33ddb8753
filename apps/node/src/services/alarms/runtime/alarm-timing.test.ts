import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { migrate, nodeMigrations } from '@holdfast/db'
import Database from 'better-sqlite3'
import { expect, onTestFinished, test } from 'vitest'
import { NodeValues } from '../../../data/node-values.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { AlarmAges } from './alarm-ages.ts'
import { advanceSteps, expiresInMs, expiryMs } from './alarm-deadlines.ts'
import { AlarmRinger, repeatIntervalMs } from './alarm-ringer.ts'

const minute = 60_000
const year = 365 * 86_400_000
const alarm = {
  id: 'p a',
  ack: { withinMs: 10 * minute, from: 'any' },
  revision: null,
  escalates: null,
} as const
const chain = (ages: AlarmAges, postedStep = 0) => ({
  timer: 'p a',
  hasStarted: ages.remainingMs('p a', 10 * minute) === 0,
  postedStep,
  help: null,
})
const steps = [{ afterMs: 0 }, { afterMs: 5 * minute }, { afterMs: minute }]

/** `start` begins a process with its own monotonic clock, on the same node.db. */
function node() {
  const db = new Database(':memory:')
  migrate(db, nodeMigrations)
  onTestFinished(() => void db.close())
  const start = (clock = new TestClock()) => {
    const ages = new AlarmAges(clock, new NodeValues(db, clock))
    ages.load()
    ages.beginDeadline(alarm.id, alarm.ack.withinMs)
    return { clock, ages }
  }
  return { start, saved: () => new NodeValues(db, new TestClock()).read('alarmAges'), ...start() }
}

test.each([0, year, -year])('steps and expiry ignore a wall clock that is off by %i ms', (offsetMs) => {
  const { clock, ages } = node()
  const dueAfter = (ms: number) => {
    clock.advance(ms)
    return advanceSteps(chain(ages), steps, ages)
  }
  clock.set(offsetMs)
  expect([10 * minute - 1, 1, 5 * minute - 1, 1, minute].map(dueAfter)).toEqual([0, 1, 1, 2, 3])
  clock.advance(expiryMs - 1)
  expect(expiresInMs(alarm, steps, ages)).toBe(1)
  clock.advance(1)
  expect(expiresInMs(alarm, steps, ages)).toBe(0)
})

test.each([year, -year])('ages survive a crash, after which the clocks differ by %i ms', (offsetMs) => {
  const { clock, ages, start } = node()
  clock.advance(10 * minute)
  advanceSteps(chain(ages), steps, ages)
  clock.advance(minute)
  ages.save()
  const restarted = start(new TestClock(clock.now() + offsetMs))
  expect([restarted.ages.ageMs('p a'), restarted.ages.ageMs('p a', 1)]).toEqual([11 * minute, minute])
  restarted.ages.sweep(new Set())
  restarted.clock.advance(11 * minute)
  restarted.ages.sweep(new Set())
  restarted.ages.save()
  expect(start().ages.ageMs('p a')).toBe(0)
})

test('unchanged ages are not written again, yet they continue after repeated crashes', () => {
  const { clock, ages, start, saved } = node()
  ages.save()
  const first = saved()
  clock.advance(minute)
  ages.save()
  const second = start(new TestClock(year))
  second.clock.advance(minute)
  second.ages.save()
  expect(saved()).toEqual(first)
  second.ages.begin('p b', 0)
  second.clock.advance(minute)
  second.ages.save()
  const third = start()
  expect([third.ages.ageMs('p a'), third.ages.ageMs('p b')]).toEqual([3 * minute, minute])
})

test('a step that another node posted starts the delay of the next, unless it is empty', () => {
  const { clock, ages } = node()
  expect(advanceSteps(chain(ages, 1), steps, ages)).toBe(1)
  clock.advance(5 * minute)
  expect(advanceSteps(chain(ages, 1), steps, ages)).toBe(2)
  expect(advanceSteps(chain(ages, 1), steps.with(1, { afterMs: 5 * minute, isEmpty: true }), ages)).toBe(3)
})

test('a shorter deadline counts from its own arrival, and never postpones the running one', () => {
  const { clock, ages } = node()
  const remainingAfter = (passedMs: number, withinMs: number) => {
    clock.advance(passedMs)
    ages.beginDeadline(alarm.id, withinMs)
    return ages.remainingMs(alarm.id, withinMs) / minute
  }
  expect([
    remainingAfter(6 * minute, 5 * minute),
    remainingAfter(minute, 2 * minute),
    remainingAfter(minute, 2 * minute),
  ]).toEqual([4, 2, 1])
})

test('the repeat interval is a fifth of the deadline, within the limits of its priority', () => {
  const deadlines = [1000, minute, 10 * minute, 1440 * minute]
  expect(deadlines.map((ms) => repeatIntervalMs('urgent', ms))).toEqual([5000, 12_000, minute, minute])
  expect(deadlines.map((ms) => repeatIntervalMs('normal', ms) / minute)).toEqual([1, 1, 2, 60])
})

function ringing() {
  const clock = new TestClock()
  const ringer = new AlarmRinger(clock)
  const events: string[] = []
  ringer.listen({
    ring: (personNo, alarms) => events.push(`ring ${personNo}: ${alarms.map(({ id }) => id)}`),
    ended: ({ id }, personNos) => events.push(`ended ${id}: ${personNos}`),
  })
  const set = (id: string, people: number[], intervalMs = minute) => {
    const ref = { channel: 'c', from: 'p', id }
    ringer.set({ ref, intervalMs, viewFor: () => ref as AlarmView }, people)
  }
  const eventsAfter = (ms: number) => {
    clock.advance(ms)
    ringer.ringDue()
    return events.splice(0)
  }
  return { clock, ringer, set, eventsAfter }
}

test('a user is rung once per interval for all alarms, until each is answered or closed', () => {
  const { clock, ringer, set, eventsAfter } = ringing()
  set('a', [1, 2])
  clock.set(year)
  expect(eventsAfter(minute - 1)).toEqual([])
  set('b', [1])
  clock.set(-year)
  expect(eventsAfter(1)).toEqual(['ring 1: a,b', 'ring 2: a'])
  ringer.end('p a', [2])
  set('b', [])
  expect(eventsAfter(minute)).toEqual(['ended a: 2', 'ended b: 1', 'ring 1: a'])
  expect(ringer.waitingIds(1).sort()).toEqual(['p a'])
})

test('a reminder rings at once, and further ones at most every 5 s', () => {
  const { ringer, set, eventsAfter } = ringing()
  set('a', [1])
  ringer.remind('p a')
  expect(eventsAfter(0)).toEqual(['ring 1: a'])
  for (let i = 0; i < 3; i++) ringer.remind('p a')
  expect([4999, 1, 5000].map(eventsAfter)).toEqual([[], ['ring 1: a'], []])
})

test('repeats rotate over 5,000 alarms, 10 at a time, and a reminder rings its own alarm for the named users', () => {
  const { ringer, set, eventsAfter } = ringing()
  for (let n = 0; n < 5000; n++) set(`${n}`, [1])
  expect([minute, minute].flatMap(eventsAfter)).toEqual([
    'ring 1: 0,1,2,3,4,5,6,7,8,9',
    'ring 1: 1,2,3,4,5,6,7,8,9,10',
  ])
  set('4000', [1, 2])
  ringer.remind('p 4000', [2])
  ringer.remind('p 3000')
  expect(eventsAfter(0)).toEqual(['ring 1: 3000', 'ring 2: 4000'])
})

test('a shorter interval applies at once', () => {
  const { set, eventsAfter } = ringing()
  set('a', [1])
  set('a', [1], 5000)
  expect([5000, 5000].flatMap(eventsAfter)).toEqual(['ring 1: a', 'ring 1: a'])
})
