import { t } from '@lingui/core/macro'
import { type Failure, failureOf } from '../../lib/errors.ts'
import type { BulkAction } from './bulk.ts'

export interface RowResult<Row> {
  row: Row
  outcome: 'done' | 'skipped' | 'failed' | 'not-run'
  reason: string
}

/** Failures that would repeat for every remaining row. `proof-needed` means that the user declined to re-authenticate. */
const fatalCodes: ReadonlySet<Failure['code']> = new Set([
  'proof-needed',
  'unreachable',
  'unauthenticated',
  'session-ended',
  'rate-limited',
  'no-quorum',
  'read-only',
  'disk-full',
  'shutting-down',
])

interface RunOptions {
  signal: AbortSignal
  onProgress: (finished: number) => void
  onError: (error: unknown) => void
}

/**
 * Runs an action on one row at a time, so the first call's re-authentication covers the others. The API client waits
 * for the rate limit (`withinBudget`), and reports `rate-limited` only after 60 s.
 */
export async function runBulk<Row>(
  rows: readonly Row[],
  action: Pick<BulkAction<Row>, 'run' | 'skip'>,
  { signal, onProgress, onError }: RunOptions,
): Promise<RowResult<Row>[]> {
  const results: RowResult<Row>[] = []
  let finished = 0
  let fatal: Failure | null = null
  for (const row of rows) {
    const skipped = action.skip?.(row) ?? null
    if (skipped !== null) results.push({ row, outcome: 'skipped', reason: skipped })
    else if (fatal !== null || signal.aborted)
      results.push({ row, outcome: 'not-run', reason: fatal?.title ?? t`Stopped` })
    else {
      try {
        await action.run(row)
        results.push({ row, outcome: 'done', reason: '' })
      } catch (error) {
        onError(error)
        const failure = failureOf(error)
        if (fatalCodes.has(failure.code)) fatal = failure
        results.push({ row, outcome: 'failed', reason: failure.text })
      }
      finished += 1
      onProgress(finished)
    }
  }
  return results
}
