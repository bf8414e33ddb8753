import { expect, test, vi } from 'vitest'
import { probeTiming, SoundProbe } from './sound-probe.ts'

const { quietMs, answerMs } = probeTiming

function readyPage() {
  const ask = vi.fn()
  const probe = new SoundProbe(ask)
  probe.answered('ready')
  return { probe, ask }
}

test('a hidden tab that pings every 17 s is never probed', () => {
  const { probe, ask } = readyPage()
  for (let now = 0; now < 600_000; now += 1000) {
    if (now % 17_000 === 0) probe.heard(now)
    expect(probe.check(now)).toBe(false)
  }
  expect([ask.mock.calls.length, probe.silent]).toEqual([0, undefined])
})

test('a tab without running timers stays reachable by answering probes', () => {
  const { probe, ask } = readyPage()
  ask.mockImplementation(() => probe.answered('ready'))
  for (let now = 0; now < 600_000; now += 1000) expect(probe.check(now)).toBe(false)
  expect(ask).toHaveBeenCalled()
})

test('a frozen tab is probed once, and is unreachable until it answers', () => {
  const { probe, ask } = readyPage()
  const askedAt = quietMs + 1
  expect([probe.check(askedAt), probe.check(askedAt + answerMs)]).toEqual([false, false])
  expect([probe.check(askedAt + answerMs + 1), probe.silent]).toEqual([true, 'not-responding'])
  expect([probe.check(3_600_000), ask.mock.calls.length]).toEqual([false, 1])
  expect([probe.answered('ready'), probe.silent]).toEqual([true, undefined])
})

test('a node that was stalled asks before it judges', () => {
  const { probe, ask } = readyPage()
  expect([probe.check(3_600_000), probe.silent, ask.mock.calls.length]).toEqual([false, undefined, 1])
})
