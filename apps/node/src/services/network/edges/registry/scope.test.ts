import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { Feed } from '../feed/feed.ts'
import { costOf } from './scope.ts'

const dayMs = 86_400_000

test('what a scope costs is told by the messages that it has, and by those of the last week', () => {
  using core = new TestMachine().setUp().populate()
  const { directory } = core.machine
  const say = (channelNo: number, count: number, day: number) =>
    core.apply(
      Array.from({ length: count }, (_, i) => {
        const body = `gate ${i * 7919} is open on day ${day}`
        return [0, channelNo, 1, `${channelNo} ${day} ${i}`, body, 0, null]
      }),
      day * dayMs,
    )
  say(1, 100, 100)
  say(1, 70, 118)
  say(2, 140, 119)
  const cost = (channels: string[] | null, days: number | null = null) =>
    costOf(
      { channels: channels && new Set(channels), groups: null, days },
      { directory, feed: new Feed(core.db, directory), now: 120 * dayMs },
    )
  const [all, one, recent] = [cost(null), cost([idOf('c', 1)]), cost([idOf('c', 1)], 7)]
  expect(one.channels).toBe(1)
  expect(all.firstBytes).toBeGreaterThan(one.firstBytes)
  expect(one.firstBytes).toBeGreaterThan(recent.firstBytes)
  expect(recent.dayBytes).toBe(one.dayBytes)
  // Ten messages a day, each with what it brings along.
  expect(one.dayBytes).toBeGreaterThan(10 * 60)
  expect(one.dayBytes).toBeLessThan(10 * 150)
})
