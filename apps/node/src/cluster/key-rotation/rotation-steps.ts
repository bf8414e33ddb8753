/**
 * What each node does next while the authority between the nodes is replaced. Both functions look at what is so now and remember
 * nothing: after a crash at any point, or a change of leader, they continue.
 *
 * 1 A node was removed: the leader makes an authority for which the old one vouches, and tells its id by the log (`begin`).
 * 2 Every voter takes its key from another one over the peer link, and from then on shows a certificate of it. An etcd that
 *   accepts the old authority accepts that too, so that nothing has to start again for it (`adopt`).
 * 3 When all do, one after the other starts its etcd again, which then accepts the new authority alone; the leader last, after
 *   it has handed over, and only while a majority remains (`ask`, `switch`).
 * 4 A node that is away is waited for, within bounds (`miss`). When it is back its etcd finds no leader; it asks the others over
 *   the peer link, which knows it by its key, and takes the new authority at once.
 */
import { quorumOf } from '@holdfast/api/contract/quorum'
import type { Rotation, RotationState } from '../../state/rotation.ts'

export interface MemberFacts {
  /** As replicated; null: the authority was never replaced. */
  rotation: Pick<Rotation, 'id'> | null
  /** This node's state in it. */
  state: RotationState
  /** The authority of this node's own certificate. */
  shows: string
  /** Whether it has the authority's key, as voters do. */
  hasKey: boolean
  votes: boolean
  /** The authorities that its running etcd accepts. */
  accepts: readonly string[]
}

/**
 * `take`: the authority, from another member · `adopt`, `switch`: tell the others by the log · `restart`: etcd, which then accepts
 * nothing but the new authority.
 */
export type MemberStep = 'none' | 'take' | 'adopt' | 'restart' | 'switch'

export function memberStep({ rotation, state, shows, hasKey, votes, accepts }: MemberFacts): MemberStep {
  if (votes && !hasKey) return 'take'
  if (rotation === null) return 'none'
  if (shows !== rotation.id) return 'take'
  if (accepts.every((id) => id === rotation.id)) return state === 'switched' ? 'none' : 'switch'
  // Who was asked before may do it again, should its folder have been set back.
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
  /** A node was removed since the authority was made. */
  isDue: boolean
  /** Nobody who is there has the key of the new authority, and none has come for a while. */
  isKeyLost: boolean
  /** Absent nodes have been waited for long enough. */
  isPatienceOver: boolean
  /** etcd still counts a removed node's vote, which a restart would cut off. It refuses a removal for 5 s after a member has connected. */
  hasFormerVoter?: boolean
  /** Of the leader. */
  nodeId: string
  /** All, the leader included. */
  members: readonly RotationMember[]
}

export type LeaderStep =
  | { do: 'none' }
  | { do: 'begin' | 'end' | 'hand-over' }
  | { do: 'ask' | 'miss'; node: string }
  /** `quorum`: no voter can be missed now · `absent`: a node is away. */
  | { do: 'wait'; for: 'quorum' | 'absent' | 'others' }

export function leaderStep(facts: LeaderFacts): LeaderStep {
  const { rotation, isDue, isKeyLost, isPatienceOver, nodeId, members } = facts
  if (rotation === null) return { do: isDue ? 'begin' : 'none' }
  if (isKeyLost && members.every(({ state }) => state === 'waiting')) return { do: 'begin' }
  const open = members.filter(({ state }) => state !== 'switched' && state !== 'away')
  // Afterwards it goes on for those who come back, or are new.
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
