/**
 * Stores a message with files in a cluster. Its sender is confirmed only when a quorum has the files too.
 *
 * An ordinary message is stored after the replication. A time-critical one is stored after `graceMs` at the latest, so that it rings
 * meanwhile; readers at other nodes then stream its files from the node that has them.
 */
import { HoldfastError, textOfError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { within } from '../../../platform/within.ts'

/** Longer than the 2 s after which `holdfast send` withdraws a message and sends its text alone under the same ID. */
export const graceMs = 3000

interface Steps<Result> {
  isTimeCritical: boolean
  /** Resolves when a quorum has the files. */
  replicated: Promise<void>
  store: () => Promise<Result>
}

export async function storeWithFiles<Result>({
  isTimeCritical,
  replicated,
  store,
}: Steps<Result>): Promise<Result> {
  await (isTimeCritical ? within(graceMs, replicated) : replicated)
  const result = await store()
  await replicated.catch((cause: unknown) => {
    if (!(cause instanceof HoldfastError)) throw cause
    throw new HoldfastError(
      cause.code,
      msg`${textOfError(cause)} Its text is already delivered, so send it again with the same ID.`,
      { cause },
    )
  })
  return result
}
