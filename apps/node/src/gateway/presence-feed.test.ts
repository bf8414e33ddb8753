import type { PresenceState } from '@holdfast/api/contract/frames'
import { afterEach, expect, test, vi } from 'vitest'
import { systemClock } from '../platform/clock.ts'
import { TimeSlices } from '../platform/time-slices.ts'
import type { Connection } from './connection.ts'
import { PresenceFeed, peoplePerFrame, presenceBytesPerSecond } from './presence-feed.ts'

afterEach(() => void vi.useRealTimers())

const stateOf = (person: string, state: PresenceState['state']): PresenceState => ({
  person,
  state,
  lastSeenAt: null,
  devices: [],
})

function watcher() {
  const frames: Buffer[] = []
  const sendFrame = (frame: Buffer, done?: () => void) => {
    frames.push(frame)
    if (done) setTimeout(done, 10)
  }
  return {
    frames,
    connection: { watchesPresence: true, watchesDevices: true, sendFrame } as unknown as Connection,
  }
}

test('clients over the rate wait in order, and then get the changes that they missed in 1 frame', async () => {
  vi.useFakeTimers()
  const clock = { ...systemClock, monotonic: () => Date.now() }
  // The rate pays for 8 of these lists per second, and the burst for 4.
  const list = () => [stateOf('x'.repeat(presenceBytesPerSecond / 8), 'offline')]
  const slices = new TimeSlices(clock)
  const feed = new PresenceFeed({ presence: { list }, pace: { answered() {} }, slices, clock })
  const watchers = Array.from({ length: 6 }, watcher)
  const connections = watchers.map(({ connection }) => connection)
  const counts = () => watchers.map(({ frames }) => frames.length)
  for (const connection of connections) feed.send(connection)
  feed.changed([stateOf('ada', 'online'), stateOf('bo', 'online')], connections)
  feed.changed([stateOf('ada', 'away')], connections)
  expect(counts()).toEqual([1, 1, 1, 1, 0, 0])

  await vi.advanceTimersByTimeAsync(1000)
  expect(counts()).toEqual([2, 2, 2, 2, 1, 1])
  const delta = String(watchers[0]?.frames[1])
  expect(JSON.parse(delta.slice(delta.indexOf('{"t"'))).people).toEqual([
    stateOf('ada', 'away'),
    stateOf('bo', 'online'),
  ])

  feed.changed([stateOf('bo', 'offline')], connections)
  expect(counts()).toEqual([3, 3, 3, 3, 2, 2])
  expect(String(watchers[5]?.frames[1])).not.toContain('ada')
})

function watchedFeed(count: number, list: (withDevices?: boolean) => PresenceState[] = () => []) {
  vi.useFakeTimers()
  const clock = { ...systemClock, monotonic: () => Date.now() }
  const feed = new PresenceFeed({
    presence: { list },
    pace: { answered() {} },
    slices: new TimeSlices(clock),
    clock,
  })
  const watchers = Array.from({ length: count }, watcher)
  return { feed, watchers, connections: watchers.map(({ connection }) => connection) }
}

test('a change between a request and its answer does not send the list twice', () => {
  const { feed, watchers, connections } = watchedFeed(1)
  connections[0]!.wantsPresence = true
  feed.changed([stateOf('ada', 'online')], connections)
  feed.send(connections[0]!)
  expect(watchers[0]?.frames).toHaveLength(1)
})

test('a client that declines devices gets none, while others do', () => {
  const device = { id: null, name: 'Tablet', platform: '', state: 'online', site: '', since: 0 } as const
  const ada = { ...stateOf('ada', 'online'), devices: [device] }
  const { feed, watchers, connections } = watchedFeed(2, (withDevices) => [
    withDevices ? ada : stateOf('ada', 'online'),
  ])
  connections[0]!.watchesDevices = false
  for (const connection of connections) feed.send(connection)
  feed.changed([ada], connections)
  expect(watchers.map(({ frames }) => frames.map((frame) => frame.includes('Tablet')))).toEqual([
    [false, false],
    [true, true],
  ])
})

test('a long list without devices leaves in parts, which a change does not overtake', async () => {
  const all = Array.from({ length: 2 * peoplePerFrame + 1 }, (_, i) => stateOf(`p${i}`, 'online'))
  const { feed, watchers, connections } = watchedFeed(2, () => all)
  const lists = () =>
    watchers.map(({ frames }) =>
      frames.map((frame) => JSON.parse(String(frame.subarray(frame.indexOf('{"t"')))).people),
    )
  connections[0]!.watchesDevices = false
  for (const connection of connections) feed.send(connection)
  const change = stateOf(all.at(-1)!.person, 'away')
  feed.changed([change], connections)
  expect(lists()).toEqual([[all.slice(0, peoplePerFrame)], [all, [change]]])
  await vi.runAllTimersAsync()
  expect(lists()[0]!.flat()).toEqual([...all, change])

  // The cached list is older than the change.
  watchers[0]!.frames.length = 0
  feed.send(connections[0]!)
  await vi.runAllTimersAsync()
  expect(lists()[0]!.flat()).toEqual([...all, change])
})

test('many clients get changes in groups, and none misses a change during the round', async () => {
  const { feed, watchers, connections } = watchedFeed(4000)
  const reached = (name: string) =>
    watchers.flatMap(({ frames }) => frames).filter((frame) => frame.includes(name)).length
  for (const connection of connections) feed.send(connection)
  feed.changed([stateOf('ada', 'away')], connections)
  expect(reached('ada')).toBe(50)
  await vi.advanceTimersByTimeAsync(1000)
  feed.changed([stateOf('bo', 'away')], connections)
  await vi.advanceTimersByTimeAsync(600)
  expect(reached('ada')).toBe(4000)
  await vi.runAllTimersAsync()
  expect([reached('ada'), reached('bo')]).toEqual([4000, 4000])
})
