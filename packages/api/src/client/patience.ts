import { clientBounds } from './bounds.ts'
import { sleep } from './sleep.ts'

const tooManyRequests = 429

/**
 * Sends again when the node says that the caller is over a budget: 429 with `Retry-After`, and nothing was done. Any other
 * 429, such as that of too many wrong passwords, is an answer like all others.
 */
export async function withinBudget(
  send: () => Promise<Response>,
  signal?: AbortSignal | null,
): Promise<Response> {
  for (let waitedMs = 0; ; ) {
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
