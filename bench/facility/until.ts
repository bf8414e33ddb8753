import { setTimeout as sleep } from 'node:timers/promises'
import { BenchError } from '../lib/bench-error.ts'

const pollMs = 500

/** Polls until `missing` names nothing. After the timeout, its last answer is the error. */
export async function until(
  missing: () => Promise<string | false> | string | false,
  timeoutMs: number,
): Promise<void> {
  const deadline = performance.now() + timeoutMs
  for (;;) {
    const reason = await missing()
    if (reason === false) return
    if (performance.now() > deadline) throw new BenchError(`after ${timeoutMs / 1000} s, ${reason}`)
    await sleep(pollMs)
  }
}

/** @param at on the clock of `performance.now()` */
export async function sleepUntil(at: number): Promise<void> {
  // A timer may fire early, which would shorten a latency.
  while (performance.now() < at) await sleep(Math.max(1, Math.ceil(at - performance.now())))
}
