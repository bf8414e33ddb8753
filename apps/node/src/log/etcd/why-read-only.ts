import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'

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
  lost: Text | null
}

/** Why a member takes no changes, for everybody who uses it; null: it does. What is technical stands in alerts and logs. */
export function whyReadOnly(now: Situation): NodeText | null {
  const cause = causeOf(now)
  return cause && joinTexts([cause, readOnlyAdvice])
}

export const readOnlyAdvice = msg`For now you can read and raise alarms, but not send or change anything else. Alarms ring only the people whom this node can reach, and none can be acknowledged.`

function causeOf({ leader, fails, hasEpoch, hasTakenPart, oldestMs, lost }: Situation): NodeText | null {
  const details = [
    ...(hasTakenPart ? [] : [msg`It has not synchronised since it started, so its data may be out of date.`]),
    ...(lost === null ? [] : [lost]),
  ]
  // An etcd that starts without a majority does not answer either.
  if (leader === undefined)
    return fails
      ? msg`This node is disconnected from the cluster because its etcd is not running; tell an administrator.`
      : joinTexts([msg`This node is disconnected from the cluster.`, ...details])
  if (leader === null) return joinTexts([msg`This node cannot reach the other nodes.`, ...details])
  if (!hasEpoch) return msg`This node is still connecting to the cluster.`
  if (oldestMs > stuckMs)
    return msg`The cluster has not committed a change for ${Math.round(oldestMs / 1000)} s.`
  return null
}
