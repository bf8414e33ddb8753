import { clientBounds } from './bounds.ts'
import { sleep } from './sleep.ts'

const tooManyRequests = 429

/**
 * Retries a request that the node rate-limited: a 429 with `Retry-After` means that the request had no effect. Any other 429, such as
 * the one after too many wrong passwords, is returned to the caller.
 */
export async function withinBudget(
  send: () => Promise<Response>,
  signal?: AbortSignal | null,
): Promise<Response> {
  for (let waitedMs = 0; ;) {
    const answer = await send()
    const waitMs = Number(answer.headers.get('retry-after')) * 1000
    if (answer.status !== tooManyRequests || !(waitMs > 0)) return answer
    waitedMs += waitMs
    if (waitedMs > clientBounds.budgetWaitMs || signal?.aborted) return answer
    // The connection is free for the next request once this answer has been read.
    await answer.text()
    await sleep(waitMs)
  }
}
