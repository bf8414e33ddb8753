import { HoldfastError, textOfError } from '@holdfast/api/contract/errors'
import { EtcdError } from '../../log/etcd/errors.ts'
import { PeerError } from '../../peer/errors.ts'

/**
 * Runs an operation of the leader, here or over the peer link, and says in the API's terms why it failed. The leader or its etcd
 * may restart at any moment, as they do when keys are replaced: that passes, and is no internal error. An operation has
 * several steps and may be half done, so no `retryAfterMs` invites a client to repeat it unseen.
 * @throws HoldfastError `no-quorum` for what passes, and what the operation throws otherwise
 */
export async function leaderOperation<T>(leaderName: string, operation: () => Promise<T>): Promise<T> {
  try {
    return await operation()
  } catch (cause) {
    if (cause instanceof HoldfastError && cause.code === 'no-quorum')
      throw new HoldfastError('no-quorum', textOfError(cause), { cause })
    if (!(cause instanceof EtcdError || cause instanceof PeerError)) throw cause
    const why = cause.message.replace(/\.$/, '')
    throw new HoldfastError(
      'no-quorum',
      `The leader ${leaderName} did not confirm the operation (${why}). Check the result with holdfast cluster status before you try again.`,
      { cause },
    )
  }
}
