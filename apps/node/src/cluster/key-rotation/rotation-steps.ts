/**
 * Decides each node's next step in a rotation of the cluster CA. Both functions depend only on the current facts, so a rotation
 * resumes after a crash at any point, or a change of leader.
 *
 * 1. After a node is removed, the leader creates a CA, cross-signs it with the old one, and announces its id in the log (`begin`).
 * 2. Each voter fetches the new CA's key from another voter over the peer link, and from then on presents a certificate from that CA.
 *    An etcd that trusts the old CA accepts it through the cross-certificate, so this needs no restart (`adopt`).
 * 3. Once all have adopted it, the members restart their etcd one at a time, after which it trusts only the new CA. A member restarts
 *    only if a quorum remains. The leader goes last, after transferring leadership (`ask`, `switch`).
 * 4. The leader waits a limited time for an absent node (`miss`). When that node returns, its etcd finds no leader. It then asks the
 *    others over the peer link, which authenticates it by its key, and adopts the new CA immediately.
 */
import { quorumOf } from '@holdfast/api/contract/quorum'
import type { Rotation, RotationState } from '../../state/rotation.ts'

export interface MemberFacts {
  /** The replicated rotation record. Null if the CA was never rotated. */
  rotation: Pick<Rotation, 'id'> | null
  /** This node's state in the rotation. */
  state: RotationState
  /** The id of the CA that issued this node's certificate. */
  shows: string
  /** Whether this node has the CA's key, as a voter should. */
  hasKey: boolean
  votes: boolean
  /** The ids of the CAs that this node's running etcd trusts. */
  accepts: readonly string[]
}

/**
 * - `take`: fetch the CA from another member.
 * - `adopt`, `switch`: report that step in the log.
 * - `restart`: restart etcd, which then trusts only the new CA.
 */
export type MemberStep = 'none' | 'take' | 'adopt' | 'restart' | 'switch'

export function memberStep({ rotation, state, shows, hasKey, votes, accepts }: MemberFacts): MemberStep {
  if (votes && !hasKey) return 'take'
  if (rotation === null) return 'none'
  if (shows !== rotation.id) return 'take'
  if (accepts.every((id) => id === rotation.id)) return state === 'switched' ? 'none' : 'switch'
  // A node that has already switched may restart again, in case its data folder was rolled back.
  if (state === 'asked' || state === 'switched') return 'restart'
  return state === 'adopted' ? 'none' : 'adopt'
}

export interface RotationMember {
  nodeId: string
  state: RotationState
  votes: boolean
  alive: boolean
}

export interface LeaderFacts {
  rotation: Pick<Rotation, 'state' | 'urgent'> | null
  /** A node was removed since the CA was created. */
  isDue: boolean
  /** The new CA's key has been unobtainable from the available members for a while. */
  isKeyLost: boolean
  /** The wait for absent nodes has timed out. */
  isPatienceOver: boolean
  /** etcd still counts a removed node's vote, which a restart would cut off. It refuses a removal for 5 s after a member has connected. */
  hasFormerVoter?: boolean
  /** The leader's node id. */
  nodeId: string
  /** All members, including the leader. */
  members: readonly RotationMember[]
}

export type LeaderStep =
  | { do: 'none' }
  | { do: 'begin' | 'end' | 'hand-over' }
  | { do: 'ask' | 'miss'; node: string }
  /** `quorum`: restarting a voter now would lose the quorum. `absent`: a node is unavailable. */
  | { do: 'wait'; for: 'quorum' | 'absent' | 'others' }

export function leaderStep(facts: LeaderFacts): LeaderStep {
  const { rotation, isDue, isKeyLost, isPatienceOver, nodeId, members } = facts
  if (rotation === null) return { do: isDue ? 'begin' : 'none' }
  if (isKeyLost && members.every(({ state }) => state === 'waiting')) return { do: 'begin' }
  const open = members.filter(({ state }) => state !== 'switched' && state !== 'away')
  // A finished rotation still continues for nodes that return or join later.
  if (rotation.state === 'done' && !open.some(({ alive }) => alive)) return { do: isDue ? 'begin' : 'none' }
  if (open.length === 0) return { do: 'end' }
  const absent = open.find(({ alive }) => !alive)
  if (absent !== undefined && (rotation.urgent || isPatienceOver)) return { do: 'miss', node: absent.nodeId }
  if (open.some(({ state, alive }) => alive && state !== 'adopted')) return { do: 'wait', for: 'others' }
  if (open.some(({ state }) => state !== 'adopted')) return { do: 'wait', for: 'absent' }
  // The leader comes last.
  const next = open.find((each) => each.alive && each.nodeId !== nodeId) ?? open.find(({ alive }) => alive)
  if (next === undefined) return { do: 'wait', for: 'absent' }
  const voters = members.filter(({ votes }) => votes)
  const left = voters.filter((each) => each.alive && each !== next)
  if (facts.hasFormerVoter) return { do: 'wait', for: 'quorum' }
  if (next.votes && left.length < quorumOf(voters.length) && !rotation.urgent)
    return { do: 'wait', for: 'quorum' }
  return next.nodeId === nodeId && left.length > 0 ? { do: 'hand-over' } : { do: 'ask', node: next.nodeId }
}
