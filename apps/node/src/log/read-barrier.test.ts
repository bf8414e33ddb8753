import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { barrierLimits, ReadBarrier } from './read-barrier.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function replica(lagMs: number) {
  const log = { committed: 0, applied: 0, requests: 0, hasLeader: true }
  const barrier = new ReadBarrier(async () => {
    log.requests++
    if (!log.hasLeader) throw new Error('no leader')
    const index = log.committed
    await new Promise((resolve) => setTimeout(resolve, lagMs))
    log.applied = index
  })
  return { log, barrier }
}

test('callers share a request, but not one that began before their call', async () => {
  const { log, barrier } = replica(1000)
  void barrier.attempt()
  await vi.advanceTimersByTimeAsync(10)
  log.committed = 1
  const seen = Array.from({ length: 100 }, async () => (await barrier.attempt()) && log.applied)
  await vi.runAllTimersAsync()
  expect(new Set(await Promise.all(seen))).toEqual(new Set([1]))
  expect(log.requests).toBe(2)
})

test('a required barrier outlasts a lag at which an attempt gives up', async () => {
  const { log, barrier } = replica(3 * barrierLimits.briefMs)
  log.committed = 1
  const results = Promise.all([barrier.attempt(), barrier.require().then(() => log.applied)])
  await vi.runAllTimersAsync()
  expect(await results).toEqual([false, 1])
})

test('a required barrier outlasts an election', async () => {
  const { log, barrier } = replica(1)
  Object.assign(log, { committed: 1, hasLeader: false })
  const applied = barrier.require().then(() => log.applied)
  await vi.advanceTimersByTimeAsync(3000)
  log.hasLeader = true
  await vi.runAllTimersAsync()
  expect(await applied).toBe(1)
})

test('without a quorum, a required barrier fails at its limit and stops retrying', async () => {
  const { log, barrier } = replica(1)
  log.hasLeader = false
  const failed = vi.fn()
  barrier.require().catch(failed)
  await vi.advanceTimersByTimeAsync(barrierLimits.requiredMs - 1)
  expect(failed).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(2 * barrierLimits.spacingMs)
  expect(failed.mock.calls).toMatchObject([[{ code: 'no-quorum', retryAfterMs: 1000 }]])
  expect(vi.getTimerCount()).toBe(0)
})
