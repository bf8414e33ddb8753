import { setTimeout as sleep } from 'node:timers/promises'

/** A hang guard: pods start slowly on a busy machine, and a pager waits up to 2 minutes between attempts. */
export const waitMs = 240_000
const intervalMs = 1000

/** Repeats an attempt until it neither fails nor returns undefined or false. */
export async function until<Result>(
  subject: string,
  attempt: () => Promise<Result | undefined | false> | Result | undefined | false,
): Promise<Result> {
  let cause: unknown
  for (const deadline = Date.now() + waitMs; Date.now() < deadline; await sleep(intervalMs)) {
    try {
      const result = await attempt()
      if (result !== undefined && result !== false) return result
    } catch (error) {
      cause = error
    }
  }
  throw new Error(`Timed out waiting for ${subject}.`, { cause })
}
