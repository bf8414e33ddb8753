/** If a batch is under way for this long, the cluster cannot write. */
const stuckMs = 5000

export interface Situation {
  /** The leader that this node's etcd knows; undefined: it does not answer. */
  leader: string | null | undefined
  /** etcd ends again and again. */
  fails: boolean
  /** This start has its epoch, by which its batches are known. */
  hasEpoch: boolean
  /** It has taken changes since it started. */
  hasTakenPart: boolean
  /** How long the oldest batch has been on its way. */
  oldestMs: number
  /** What else is known about why the others cannot be reached, a sentence; null: nothing. */
  lost: string | null
}

/** Why a member takes no changes, for everybody who uses it; null: it does. What is technical stands in alerts and logs. */
export function whyReadOnly(now: Situation): string | null {
  const cause = causeOf(now)
  return cause === null
    ? null
    : `${cause} For now you can read, but not send or change anything. New alarms may not reach you, and none can be acknowledged.`
}

function causeOf({ leader, fails, hasEpoch, hasTakenPart, oldestMs, lost }: Situation): string | null {
  const stale = hasTakenPart
    ? ''
    : ' It has not synchronised since it started, so its data may be out of date.'
  const more = `${stale}${lost === null ? '' : ` ${lost}`}`
  // An etcd that starts without a majority does not answer either.
  if (leader === undefined)
    return fails
      ? 'This node is disconnected from the cluster because its etcd is not running; tell an administrator.'
      : `This node is disconnected from the cluster.${more}`
  if (leader === null) return `This node cannot reach the other nodes.${more}`
  if (!hasEpoch) return 'This node is still connecting to the cluster.'
  if (oldestMs > stuckMs)
    return `The cluster has not committed a change for ${Math.round(oldestMs / 1000)} s.`
  return null
}
