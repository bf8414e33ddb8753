import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { pacing, Subscriptions } from './subscriptions.ts'
import type { Topic } from './topics.ts'

let all: Subscriptions
beforeEach(() => {
  vi.useFakeTimers({ now: 0 })
  all = new Subscriptions({ monotonic: () => Date.now() })
})
afterEach(() => void vi.useRealTimers())

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms)
const change = (...topics: Topic[]) => all.changed(new Set(topics))

function subscribe(topics: Topic[], { expiresAt = Number.POSITIVE_INFINITY, runMs = 0, sentBytes = 0 } = {}) {
  const seen = { runs: [] as number[], isHidden: false }
  const subscription = all.add({
    delayMs: 0,
    fetches: false,
    isPaused: () => seen.isHidden,
    turn: () => Promise.resolve(),
    run: async () => {
      seen.runs.push(Date.now())
      if (runMs > 0) await new Promise((resolve) => setTimeout(resolve, runMs))
      const leftMs = expiresAt - Date.now()
      return { topics, sentBytes, expiresInMs: leftMs > 0 ? leftMs : Number.POSITIVE_INFINITY }
    },
  })
  return Object.assign(seen, { subscription })
}

test('a burst causes 1 run, and only where a topic matches', async () => {
  const [ann, bo] = [subscribe(['person:ann']), subscribe(['person:bo'])]
  await pass(1000)
  for (let i = 0; i < 100; i++) change('person', 'person:ann')
  await pass(10_000)
  expect([ann.runs, bo.runs]).toEqual([[0, 1000 + pacing.gatherMs], [0]])
})

test('constant changes are coalesced, more so for a large result, and the last one is not lost', async () => {
  const [small, large] = [subscribe(['audit']), subscribe(['audit'], { sentBytes: 1e6 })]
  for (let ms = 0; ms < 10_000; ms += 10) {
    await pass(10)
    change('audit')
  }
  await pass(10_000)
  expect([small.runs.length, large.runs.length]).toEqual([22, 3])
  for (const { runs } of [small, large]) expect(runs.at(-1)).toBeGreaterThan(10_000)
})

test('a change for thousands is spread, and a change for one does not wait behind it', async () => {
  const crowd = Array.from({ length: 2000 }, (_, i) => subscribe(['node', `person:${i}`]))
  await pass(0)
  change('node')
  await pass(100)
  expect(crowd.filter(({ runs }) => runs.length === 2)).toHaveLength(26)
  change('person:1999')
  await pass(pacing.gatherMs)
  expect(crowd[1999]?.runs).toHaveLength(2)
  await pass(10_000)
  expect(new Set(crowd.map(({ runs }) => runs.length))).toEqual(new Set([2]))
})

test('results that expire together are spread too', async () => {
  const crowd = Array.from({ length: 1000 }, () => subscribe([], { expiresAt: 60_000 }))
  await pass(70_000)
  expect(new Set(crowd.map(({ runs }) => runs[1])).size).toBe(1000)
})

test('a change during the first run causes another', async () => {
  const slow = subscribe(['group'], { runMs: 100 })
  await pass(50)
  change('group')
  await pass(10_000)
  expect(slow.runs).toHaveLength(2)
})

test('a hidden tab runs only what has changed, when it is shown', async () => {
  const tabs = [subscribe(['group']), subscribe(['node'])]
  await pass(0)
  for (const tab of tabs) tab.isHidden = true
  change('group')
  await pass(5000)
  for (const tab of tabs) {
    tab.isHidden = false
    all.resume(tab.subscription)
  }
  await pass(5000)
  expect(tabs.map(({ runs }) => runs)).toEqual([[0, 5000], [0]])
})

test('an ended subscription leaves nothing behind, even in the middle of a run', async () => {
  const [idle, running] = [subscribe(['group'], { expiresAt: 500 }), subscribe(['group'], { runMs: 100 })]
  await pass(50)
  change('group')
  for (const { subscription } of [idle, running]) all.end(subscription)
  await pass(10_000)
  expect([idle.runs, running.runs, all.isEmpty, vi.getTimerCount()]).toEqual([[0], [0], true, 0])
})
