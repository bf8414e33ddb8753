import { expect, test } from 'vitest'
import { TestClock } from '../../trust/clock-fixture.ts'
import { HookRetries, retryWindowMs } from './hook-retries.ts'

/** A step is a text, `wait`, `restart`, or texts sent at once, joined by `+`. A map stands in for the log. */
async function storedAfter(steps: string) {
  const clock = new TestClock()
  const log = new Map<string, { text: string; at: number }>()
  let retries = new HookRetries(clock)
  const send = (text: string) =>
    retries.post({
      source: 'door',
      digest: text,
      storedAt: async ({ id }) => log.get(id)?.at,
      post: async (id) => {
        const posted = { channel: 'c', seq: 1, id, at: clock.now() }
        if (log.has(id)) return { ...posted, duplicate: true }
        log.set(id, { text, at: posted.at })
        return posted
      },
    })
  for (const step of steps.split(' ')) {
    if (step === 'wait') clock.advance(retryWindowMs + 1)
    else if (step === 'restart') retries = new HookRetries(clock)
    else await Promise.all(step.split('+').map(send))
  }
  return [...log.values()].map(({ text }) => text).join(' ')
}

test.each([
  ['open open', 'open'],
  ['open+open', 'open'],
  ['open restart open', 'open'],
  ['open closed open open', 'open closed open'],
  ['open restart closed open', 'open closed open'],
  ['open wait open open', 'open open'],
  ['open wait restart open+open open', 'open open'],
])('"%s" stores "%s"', async (steps, stored) => {
  expect(await storedAfter(steps)).toBe(stored)
})
