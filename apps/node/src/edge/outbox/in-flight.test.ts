import { expect, onTestFinished, test, vi } from 'vitest'
import { InFlight, patienceMs } from './in-flight.ts'

test('an entry held behind those of its channel comes after them, and waits for no other channel', () => {
  const inFlight = new InFlight(() => () => {})
  const kept: string[] = []
  const [first, second, others] = [1, 1, 2].map((no) => inFlight.add(() => {}, no))
  for (const id of ['third', 'fourth']) inFlight.behind(1, () => kept.push(id))
  first?.()
  expect([kept, inFlight.holds(1), inFlight.holds(2)]).toEqual([[], true, false])
  second?.()
  expect([kept, inFlight.holds(1)]).toEqual([['third', 'fourth'], false])
  others?.()
})

test('regression: entries that home does not answer, although it is not silent, are given up together and in their order', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const inFlight = new InFlight(() => () => {})
  const givenUp: string[] = []
  const add = (id: string) => {
    const end = inFlight.add(() => {
      givenUp.push(id)
      end()
    }, 1)
    return end
  }
  add('answered')()
  add('first')
  vi.advanceTimersByTime(patienceMs - 1)
  add('second')
  expect(givenUp).toEqual([])
  vi.advanceTimersByTime(1)
  expect([givenUp, vi.getTimerCount()]).toEqual([['first', 'second'], 0])
})
