import type { HoldfastError } from '@holdfast/api/contract/errors'
import type { Standing } from '../../../../data/standing.ts'
import { noChanges } from '../../../../log/settle.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { outageAfterMs } from '../../runtime/unstored/spool-list.ts'

const outageCheckMs = 250

export interface OutageWatchOptions {
  standing: Pick<Standing, 'readOnly'>
  clock: Pick<Clock, 'monotonic'>
}

/**
 * The log answers a write that was on its way when the quorum was lost only after the outage. An alarm must not wait for that:
 * it rings from the spool, which later finds the stored message.
 * @param receivedAt monotonic
 * @returns the function that ends the watch
 */
export function watchForOutage(
  { standing, clock }: OutageWatchOptions,
  receivedAt: number,
  onOutage: (refusal: HoldfastError) => void,
): () => void {
  const timer = setTimeout(() => {
    const reason = clock.monotonic() - receivedAt >= outageAfterMs ? standing.readOnly() : null
    if (reason === null) timer.refresh()
    else onOutage(noChanges(reason))
  }, outageCheckMs)
  return () => clearTimeout(timer)
}
