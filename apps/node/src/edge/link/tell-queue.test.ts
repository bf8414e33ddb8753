import { expect, test, vi } from 'vitest'
import { TellQueue } from './tell-queue.ts'

test.each([
  [100, 0],
  [101, 1],
])('after %i messages on a congested link, the whole state is requested %i times', async (count, times) => {
  const queue = Object.assign(new TellQueue(), { onStale: vi.fn() })
  for (let n = 0; n < count; n++) queue.add({ t: 'tell', kind: 'presence', payload: n })
  const taken = Array.from({ length: count + 1 }, () => queue.take()).filter(Boolean)
  await Promise.resolve()
  expect([taken.length, queue.onStale.mock.calls.length]).toEqual([100, times])
})
