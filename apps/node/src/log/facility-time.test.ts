import { expect, test } from 'vitest'
import { createLogger } from '../platform/logger.ts'
import { TestClock } from '../trust/clock-fixture.ts'
import { certainAfterMs, FacilityTime, followAfterMs, type KeptTime } from './facility-time.ts'

const minuteMs = 60_000
const dayMs = 1440 * minuteMs
const start = Date.UTC(2026, 10, 23, 12)

/** A node whose machine starts with the right time; `right` is the right time. */
function node(options: { newestAt?: number; kept?: KeptTime; boot?: string; clock?: TestClock } = {}) {
  const clock = options.clock ?? new TestClock(start)
  const { kept = null, boot = 'b1' } = options
  const time = new FacilityTime({ clock, logger: createLogger({ level: 'silent' }), boot, kept })
  let isBacked = false
  time.readFrom(() => ({ at: clock.now(), isBacked }))
  const begin = () => time.begin(options.newestAt ?? start - minuteMs)
  return {
    clock,
    time,
    begin,
    /** Time passes, and the node looks every minute. */
    pass(ms: number, { backed = false } = {}) {
      isBacked = backed
      for (let passed = 0; passed < ms; passed += minuteMs) {
        clock.advance(minuteMs)
        time.look()
      }
    },
    right: () => clock.monotonic(),
  }
}

test('a right clock is followed, and what passes is certain', () => {
  const { time, begin, pass, right } = node()
  begin()
  expect(time.now()).toBe(right())
  pass(30 * dayMs)
  expect(time.now()).toBe(right())
  expect(time.certain()).toBe(right() - minuteMs)
})

test('regression: a clock that is 14 years ahead for a moment changes no time', () => {
  const { clock, time, begin, pass, right } = node()
  begin()
  pass(5 * minuteMs)
  clock.set(14 * 365 * dayMs)
  expect(time.now()).toBe(right())
  pass(2 * minuteMs)
  expect(time.now()).toBe(right())
  expect(time.offMs).toBeGreaterThan(13 * 365 * dayMs)
  expect(time.certain()).toBeLessThanOrEqual(right())
  clock.set(0)
  pass(minuteMs)
  expect(time.now()).toBe(right())
  expect(time.offMs).toBe(0)
})

test('a clock that was set is followed when others say the same for a while, or when a person confirms it', () => {
  const { clock, time, begin, pass } = node()
  begin()
  clock.set(dayMs)
  pass(followAfterMs - minuteMs, { backed: true })
  expect(time.now()).toBeLessThan(clock.now())
  pass(2 * minuteMs, { backed: true })
  expect(time.now()).toBe(clock.now())
  expect(time.certain()).toBeLessThanOrEqual(clock.now() - dayMs)
  clock.set(3 * dayMs)
  pass(minuteMs)
  time.confirm()
  expect(time.now()).toBe(clock.now())
  expect(time.certain()).toBe(clock.now())
})

test('the time in which the machine was off becomes certain only when others say the same for a day', () => {
  const { time, begin, pass, right } = node({ newestAt: start - 40 * dayMs })
  begin()
  expect(time.now()).toBe(right())
  expect(right() - time.certain()).toBe(40 * dayMs)
  pass(certainAfterMs - minuteMs, { backed: true })
  expect(right() - time.certain()).toBe(40 * dayMs)
  pass(2 * minuteMs, { backed: true })
  expect(time.certain()).toBe(right())
})

test('a clock that starts in the past goes on from the newest entry, and is followed once it is right', () => {
  const newestAt = start - 3 * dayMs
  const { clock, time, begin, pass } = node({ newestAt })
  clock.set(-6 * 365 * dayMs)
  begin()
  pass(10 * minuteMs)
  expect(time.now()).toBe(newestAt + 10 * minuteMs)
  clock.set(0)
  pass(minuteMs)
  expect(time.now()).toBe(clock.now())
})

test('a machine that starts many years later than its newest entry has a wrong clock until somebody confirms it', () => {
  const { clock, time, begin } = node()
  clock.set(14 * 365 * dayMs)
  begin()
  expect(time.now()).toBeLessThanOrEqual(start)
  time.confirm()
  expect(time.now()).toBe(clock.now())
})

test('regression: in a state that is stamped ahead, time passes nearly as fast as ever, so that locks end', () => {
  const ahead = start + 14 * 365 * dayMs
  const { time, begin, pass } = node({ newestAt: ahead })
  begin()
  pass(60 * minuteMs)
  expect(time.now() - ahead).toBeGreaterThan(58 * minuteMs)
  expect(time.certain()).toBeLessThanOrEqual(start + 60 * minuteMs)
})

test('a process that restarts on a running machine goes on from what it kept', () => {
  const first = node()
  first.begin()
  first.pass(10 * minuteMs)
  const kept = first.time.keep()
  first.clock.set(40 * dayMs)
  first.clock.advance(minuteMs)
  const again = node({ kept, clock: first.clock })
  again.begin()
  expect(again.time.now()).toBe(first.right())
  const rebooted = node({ kept, clock: first.clock, boot: 'b2' })
  rebooted.begin()
  expect(rebooted.time.certain()).toBeLessThanOrEqual(first.right())
})

test('a member that starts with a clock that is ahead follows the others as soon as it hears them', () => {
  const { clock, time, begin, right } = node()
  clock.set(40 * dayMs)
  begin()
  expect(time.now()).toBe(clock.now())
  time.readFrom(() => ({ at: right(), isBacked: true }))
  time.look()
  expect(time.now()).toBe(right())
  expect(time.certain()).toBeLessThanOrEqual(right())
})

test('regression: an edge node that has started with a clock that is ahead goes by the time of home', () => {
  const { clock, time, begin, right } = node()
  clock.set(90 * dayMs)
  begin()
  time.follow(right())
  clock.advance(dayMs)
  expect([time.now(), time.offMs]).toEqual([right(), 90 * dayMs])
  expect(time.certain()).toBeLessThanOrEqual(right())
})
