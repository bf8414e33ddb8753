import { expect, onTestFinished, test, vi } from 'vitest'
import { LinkSilence } from './link-silence.ts'

test('nobody is told of a line that answers, however long home takes; all in their order of one that does not', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const line = { received: 0, isThere: true }
  const pong = () => {
    if (line.isThere) line.received += 1
  }
  const silence = new LinkSilence({ received: () => line.received, ping: () => setTimeout(pong, 1400) })
  const told: string[] = []
  const [, end] = ['first', 'answered', 'last'].map((name) => silence.wait(() => told.push(name)))
  vi.advanceTimersByTime(60_000)
  expect(told).toEqual([])
  end?.()
  line.isThere = false
  vi.advanceTimersByTime(2500)
  expect(told).toEqual(['first', 'last'])
  expect(vi.getTimerCount()).toBe(0)
})
