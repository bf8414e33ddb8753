/** What members that still accept the keys of removed nodes mean: the same words on the command line and in the UI. */
import type { ClusterView } from './cluster.ts'
import { joinTexts, msg, type NodeText } from './node-text.ts'
import { spareVoters } from './quorum.ts'

/** One line; null: no member accepts them. */
export function formerKeysText({
  acceptFormerKeys,
  voters,
}: Pick<ClusterView, 'acceptFormerKeys' | 'voters'>): NodeText | null {
  if (acceptFormerKeys.length === 0) return null
  const who = msg`The keys of removed nodes are still accepted on the Raft port of ${acceptFormerKeys.join(', ')}.`
  return spareVoters(voters) === 0
    ? joinTexts([
        who,
        msg`Replacing the keys restarts etcd, which would pause writes for a few seconds: add a node, or run holdfast cluster renew-keys.`,
      ])
    : joinTexts([who, msg`The keys are being replaced, one node at a time.`])
}
