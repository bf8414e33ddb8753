import type { Authority } from '../../data/authority.ts'
import { systemActor } from '../../state/commands.ts'
import { isUnderWay } from '../../state/rollout.ts'
import { stateIn } from '../../state/rotation.ts'
import { authorityId, prepareNextAuthority, readNextAuthority } from '../../trust/interconnect.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { removalsSince } from './former-keys.ts'
import { type LeaderStep, leaderStep } from './rotation-steps.ts'

/** Absent nodes are waited for so long, ms: the log is kept for them as long. */
const patienceMs = 24 * 3600_000
/** A key that nobody who is there has had for so long is lost with the node that made it, ms. */
const lostKeyMs = 60_000

/** What the leader does to replace the authority between the nodes (rotation-steps.ts). */
export class RotationLeader {
  readonly #core: Authority
  readonly #cluster: ClusterNode
  /** Since when the key of this authority is missing. */
  #missing: { id: string; sinceMs: number } | null = null

  constructor(core: Authority, cluster: ClusterNode) {
    this.#core = core
    this.#cluster = cluster
  }

  /** Does the next step, if there is one. @throws whatever keeps it from that; it is tried again */
  async look(): Promise<void> {
    const core = this.#core
    const cluster = this.#cluster
    const nodes = [...core.directory.nodes.values()]
    // A member without a key would be cut off from the peer link as soon as it has missed the change.
    if (!cluster.log.writable || nodes.some(({ peerKey }) => peerKey === null)) return
    // An update restarts nodes as well, and one of them at a time is enough.
    if (isUnderWay(core.directory.settings.get('rollout'))) return
    const rotation = core.directory.settings.get('interconnect')
    const removals = removalsSince(core.db)
    await this.#do(
      leaderStep({
        rotation,
        isDue: removals.any,
        isKeyLost: this.#isKeyLost(rotation?.id ?? null),
        isPatienceOver: rotation !== null && core.clock.now() - rotation.startedAt > patienceMs,
        hasFormerVoter: cluster.etcdMembers.some(
          ({ name, learner }) => !learner && !core.directory.nodes.has(name),
        ),
        nodeId: cluster.nodeId,
        members: nodes.map(({ id }) => ({
          nodeId: id,
          state: rotation === null ? 'waiting' : stateIn(rotation, id),
          votes: cluster.etcdMembers.some(({ name, learner }) => name === id && !learner),
          alive: cluster.attendance.isThere(id),
        })),
      }),
      rotation?.id ?? '',
      removals.stolen,
    )
  }

  /** Begins now, or no longer waits for anybody. */
  async hurry(): Promise<void> {
    const rotation = this.#core.directory.settings.get('interconnect')
    if (rotation?.state === 'running')
      await this.#core.proposer.propose('interconnect.hurry', systemActor, { id: rotation.id })
    else await this.#begin(true)
  }

  async #do(step: LeaderStep, id: string, urgent: boolean): Promise<void> {
    const { proposer } = this.#core
    if (step.do === 'begin') await this.#begin(urgent)
    else if (step.do === 'end') await proposer.propose('interconnect.end', systemActor, { id })
    else if (step.do === 'ask' || step.do === 'miss')
      await proposer.propose('interconnect.step', systemActor, { id, node: step.node, event: step.do })
    else if (step.do === 'hand-over') await this.#handOver()
  }

  async #begin(urgent: boolean): Promise<void> {
    const { folder, directory, clock, proposer } = this.#core
    if (folder.interconnect === null) return
    const { authority } = folder.interconnect
    const request = { facility: directory.settings.get('facility'), nowMs: clock.now() }
    // The others do not accept what an authority vouches for that none of them has taken: that one is offered again. A new one's
    // key is on this disk before anybody hears of it.
    const next =
      authority.former === null ? await prepareNextAuthority(folder.path, authority, request) : authority
    await proposer.propose('interconnect.begin', systemActor, { id: authorityId(next), urgent })
  }

  async #handOver(): Promise<void> {
    const { log, etcdMembers, attendance, nodeId } = this.#cluster
    const next = etcdMembers.find(
      ({ name, learner }) => !learner && name !== nodeId && attendance.isThere(name),
    )
    if (next !== undefined) await log.client.moveLeader(next.id)
  }

  #isKeyLost(id: string | null): boolean {
    const { folder, clock } = this.#core
    const next = readNextAuthority(folder.path)
    const ids = [folder.interconnect?.authority, next].map((each) => (each ? authorityId(each) : null))
    if (id === null || ids.includes(id)) {
      this.#missing = null
      return false
    }
    if (this.#missing?.id !== id) this.#missing = { id, sinceMs: clock.monotonic() }
    return clock.monotonic() - this.#missing.sinceMs > lostKeyMs
  }
}
