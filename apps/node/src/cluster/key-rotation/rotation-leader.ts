import type { Authority } from '../../data/authority.ts'
import { systemActor } from '../../state/commands.ts'
import { isUnderWay } from '../../state/rollout.ts'
import { stateIn } from '../../state/rotation.ts'
import { authorityId, prepareNextAuthority, readNextAuthority } from '../../trust/interconnect.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { removalsSince } from './former-keys.ts'
import { type LeaderStep, leaderStep } from './rotation-steps.ts'

/** How long a rotation waits for absent nodes. The log is retained for them for the same time. */
const patienceMs = 24 * 3600_000
/** If the leader cannot get the new CA's key for this long, the key counts as lost with the node that created it. */
const lostKeyMs = 60_000

/** The leader's side of the cluster CA rotation (rotation-steps.ts). */
export class RotationLeader {
  readonly #core: Authority
  readonly #cluster: ClusterNode
  /** The CA whose key is missing, and since when. */
  #missing: { id: string; sinceMs: number } | null = null

  constructor(core: Authority, cluster: ClusterNode) {
    this.#core = core
    this.#cluster = cluster
  }

  /** Performs the next step, if any. @throws if the step fails; the job retries it */
  async look(): Promise<void> {
    const core = this.#core
    const cluster = this.#cluster
    const nodes = [...core.directory.nodes.values()]
    // A member without a pinned key would lose access to the peer link if it missed the rotation.
    if (!cluster.log.writable || nodes.some(({ peerKey }) => peerKey === null)) return
    // A rolling update also restarts nodes, so the two must not run at the same time.
    if (isUnderWay(core.directory.settings.get('rollout'))) return
    const rotation = core.directory.settings.get('interconnect')
    const removals = removalsSince(core.db, rotation)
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

  /** Begins an urgent rotation, or stops the running one from waiting for absent nodes. */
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
    // If the last rotation is incomplete, its CA is offered again: members that have not adopted it would reject a CA that it
    // cross-signed. A new CA's key is written to disk before the CA is announced.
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
