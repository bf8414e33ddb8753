import { setImmediate } from 'node:timers/promises'
import { afterEach, expect, test, vi } from 'vitest'
import { betweenSignIns, whileSigningIn } from './session-end.ts'

afterEach(() => {
  vi.restoreAllMocks()
})

/** Starts work that holds the lock until the test finishes it. */
async function hold(run) {
  const [started, finished] = [Promise.withResolvers(), Promise.withResolvers()]
  const result = run(() => {
    started.resolve(undefined)
    return finished.promise
  })
  await started.promise
  return { result, finish: finished.resolve }
}

test.each([
  ['a sign-in waits for a check of the previous session', betweenSignIns, whileSigningIn],
  ['a check waits for a sign-in', whileSigningIn, betweenSignIns],
])('%s', async (_, first, second) => {
  const held = await hold(first)
  const work = vi.fn(async () => 'second')
  const waiting = second(work)
  await setImmediate()
  expect(work).not.toHaveBeenCalled()
  held.finish('first')
  expect(await Promise.all([held.result, waiting])).toEqual(['first', 'second'])
  expect(work).toHaveBeenCalledOnce()
})

test('a failed sign-in is not repeated, and its error reaches the caller', async () => {
  const signIn = vi.fn(() => Promise.reject(new Error('Wrong password')))
  await expect(whileSigningIn(signIn)).rejects.toThrow('Wrong password')
  expect(signIn).toHaveBeenCalledOnce()
})

test('a frozen tab that holds the lock does not prevent a sign-in', async () => {
  const frozen = await hold(betweenSignIns)
  const timeout = new AbortController()
  vi.spyOn(AbortSignal, 'timeout').mockReturnValue(timeout.signal)
  const signingIn = whileSigningIn(async () => 'signed in')
  timeout.abort()
  expect(await signingIn).toBe('signed in')
  frozen.finish(undefined)
  await frozen.result
})
