import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, onTestFinished, test, vi } from 'vitest'
import { graceMs, storeWithFiles } from './store-with-files.ts'

function send(isTimeCritical) {
  vi.useFakeTimers()
  onTestFinished(() => vi.useRealTimers())
  const replication = Promise.withResolvers()
  const events = []
  const store = async () => events.push('stored')
  const done = storeWithFiles({ isTimeCritical, replicated: replication.promise, store }).then(
    () => events.push('confirmed'),
    ({ code, message }) => events.push(`${code}: ${message}`),
  )
  return { replication, events, done }
}

test.each([
  [true, ['stored']],
  [false, []],
])('a sender is confirmed after the replication (time-critical: %s)', async (isTimeCritical, early) => {
  const { replication, events, done } = send(isTimeCritical)
  await vi.advanceTimersByTimeAsync(graceMs)
  expect(events).toEqual(early)
  replication.resolve()
  await done
  expect(events).toEqual(['stored', 'confirmed'])
})

test('a failed replication tells the sender of an alarm that its text was delivered', async () => {
  const { replication, events, done } = send(true)
  await vi.advanceTimersByTimeAsync(graceMs)
  replication.reject(new HoldfastError('no-quorum', 'No room.'))
  await done
  expect(events).toEqual([
    'stored',
    expect.stringMatching(/^no-quorum: No room. Its text is already delivered/),
  ])
})
