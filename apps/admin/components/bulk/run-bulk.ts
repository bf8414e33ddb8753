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
 * Runs an action on one row or batch at a time, so the first call's re-authentication covers the others. The API client waits
 * for the rate limit (`withinBudget`), and reports `rate-limited` only after 60 s.
 */
export async function runBulk<Row>(
  rows: readonly Row[],
  action: Pick<BulkAction<Row>, 'run' | 'skip' | 'batch'>,
  { signal, onProgress, onError }: RunOptions,
): Promise<RowResult<Row>[]> {
  const results = rows.map((row): RowResult<Row> => {
    const reason = action.skip?.(row) ?? null
    return reason === null
      ? { row, outcome: 'not-run', reason: t`Stopped` }
      : { row, outcome: 'skipped', reason }
  })
  const queue = results.filter(({ outcome }) => outcome === 'not-run')
  let finished = 0
  let isFatal = false

  async function attempt(part: RowResult<Row>[], call: () => Promise<unknown>): Promise<void> {
    if (isFatal || signal.aborted) return
    let failure: Failure | null = null
    try {
      await call()
    } catch (error) {
      onError(error)
      failure = failureOf(error)
      isFatal = fatalCodes.has(failure.code)
      if (!isFatal && part.length > 1) return oneByOne(part)
    }
    for (const result of part) {
      result.outcome = failure === null ? 'done' : 'failed'
      result.reason = failure?.text ?? ''
    }
    finished += part.length
    onProgress(finished)
  }

  async function oneByOne(part: RowResult<Row>[]): Promise<void> {
    for (const result of part) await attempt([result], () => action.run(result.row))
  }

  const { batch } = action
  if (batch === undefined) await oneByOne(queue)
  else
    for (let from = 0; from < queue.length; from += batch.size) {
      const part = queue.slice(from, from + batch.size)
      await attempt(part, () => batch.run(part.map(({ row }) => row)))
    }
  return results
}
