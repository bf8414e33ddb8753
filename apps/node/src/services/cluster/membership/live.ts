import { setTimeout as sleep } from 'node:timers/promises'

const liveMs = 1000

/** The newest state, then again each second, until the signal aborts. */
export async function* everySecond<T>(look: () => Promise<T>, signal: AbortSignal): AsyncGenerator<T> {
  while (!signal.aborted) {
    yield await look()
    // An abort rejects the sleep, and then ends the loop.
    await sleep(liveMs, undefined, { signal }).catch(() => {})
  }
}
