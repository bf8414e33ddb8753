import { expect, onTestFinished, test, vi } from 'vitest'
import { patienceMs, UnderWay } from './under-way.ts'

test('regression: entries that home does not answer, although it is not silent, are given up together and in their order', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const underWay = new UnderWay(() => () => {})
  const givenUp: string[] = []
  const add = (id: string) => {
    const end = underWay.add(() => {
      givenUp.push(id)
      end()
    })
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
