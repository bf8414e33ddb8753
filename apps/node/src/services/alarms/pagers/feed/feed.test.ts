import { afterEach, expect, test, vi } from 'vitest'
import { systemClock } from '../../../../platform/clock.ts'
import { TestMachine } from '../../../../state/machine-fixture.ts'
import { eventId, groupId, isRepeatId, positionOf, timeOf, uniqueId } from './event-ids.ts'
import { LatePages } from './late-pages.ts'
import { Notifications, truncate } from './notifications.ts'
import { pageOf } from './pages.ts'
import { StormLimiter } from './storm-limiter.ts'
import { Subscription } from './subscription.ts'

afterEach(() => vi.useRealTimers())

const page = (seq: number, priority: 'urgent' | 'normal') =>
  pageOf({ channel: 'c', seq, id: `m${seq}`, from: 'p', at: seq, kind: 'text', body: 'text', priority })

test('every kind of ID leads back to the time of its message', () => {
  const at = Date.UTC(2027, 0, 1)
  const id = eventId(at, 'sender message')
  const derived = [groupId(id, 30), uniqueId(id, 'repeat'), uniqueId(id, 'repeat'), uniqueId(id, 'clear')]
  expect(id).toMatch(/^[0-9A-Za-z]{12}$/)
  expect(new Set(derived).size).toBe(4)
  for (const each of derived) expect([positionOf(each), timeOf(each)]).toEqual([id, at])
  expect(derived.map(isRepeatId)).toEqual([false, true, true, false])
})

test('text is truncated to 4,096 bytes between characters', () => {
  expect(truncate('a'.repeat(4096))).toHaveLength(4096)
  expect(truncate('🚨'.repeat(2000))).toBe(`${'🚨'.repeat(1023)}…`)
})

function limiter() {
  vi.useFakeTimers()
  const counts: number[] = []
  return {
    counts,
    storm: new StormLimiter({ monotonic: () => Date.now() }, ({ count }) => counts.push(count)),
  }
}

test('100 urgent messages a second for 1 minute ring about every 5 s, and all are counted', () => {
  const { counts, storm } = limiter()
  for (let seq = 1; seq <= 6000; seq++) {
    storm.add(page(seq, 'urgent'))
    vi.advanceTimersByTime(10)
  }
  vi.runAllTimers()
  expect(counts.length).toBeLessThanOrEqual(18)
  expect(counts.reduce((sum, count) => sum + count)).toBe(6000)
})

test('held direct messages neither delay an urgent one nor are overtaken by it', () => {
  const { counts, storm } = limiter()
  for (let seq = 1; seq <= 30; seq++) storm.add(page(seq, 'normal'))
  storm.add(page(31, 'urgent'))
  expect(counts.slice(10)).toEqual([20, 1])
})

test('an urgent message keeps its priority when it is held with alarms that end meanwhile', () => {
  using machine = new TestMachine().setUp()
  vi.useFakeTimers()
  const events: unknown[] = []
  const notifications = new Notifications(machine.machine.directory)
  const ids = { deviceId: 'd', personId: 'q', personNo: 1, topic: 'pager-a' }
  const pager = { ...ids, tokenKey: 'key', createdAt: 0 }
  const subscription = new Subscription(
    { clock: systemClock, notifications, alarms: { waitingFor: () => [] } },
    { pager, origin: 'https://node', send: (event) => events.push(JSON.parse(event)) },
    { position: eventId(0, ''), shown: new Map() },
  )
  subscription.catchUp([])
  for (let seq = 1; seq <= 6; seq++) subscription.page({ ...page(seq, 'urgent'), isAlarm: true })
  subscription.page(page(7, 'urgent'))
  vi.runAllTimers()
  expect(events.at(-1)).toMatchObject({ title: '2 new messages', priority: 5 })
})

test('a late page rewinds only the cursors that preceded its arrival, also after a restart', () => {
  let stored: unknown
  const values = {
    read: () => (stored === undefined ? null : { value: stored, writtenAt: 0 }),
    note: (_: string, value: unknown) => {
      stored = structuredClone(value)
    },
  }
  const late = new LatePages(values, 100)
  for (const at of [300, 150, 200, 400]) late.arrived(at)
  for (const each of [late, new LatePages(values, 500)])
    expect([120, 300, 400].map((cursor) => each.rewind(cursor))).toEqual([120, 150, 400])
})
