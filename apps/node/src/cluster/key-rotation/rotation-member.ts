import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import type { Authority } from '../../data/authority.ts'
import { memberCall } from '../../data/calls/definition.ts'
import { systemActor } from '../../state/commands.ts'
import { stateIn } from '../../state/rotation.ts'
import { publicKeyHash, publicKeyText, readPublicKey } from '../../trust/certificates.ts'
import {
  adoptInterconnect,
  authorityId,
  authorityIds,
  forgetFormerAuthority,
  forgetNextAuthority,
  type Interconnect,
  type InterconnectAuthority,
  readNextAuthority,
} from '../../trust/interconnect.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { grantSchema, grantTo } from './interconnect-grant.ts'
import { memberStep } from './rotation-steps.ts'

/** After this long without a leader, a node checks whether the other members have rotated the CA in its absence. */
const leaderlessMs = 5000

const takeSchema = z.object({ publicKey: z.string().max(200) })
const takeCall = memberCall('interconnect.take', takeSchema, grantSchema)
const statusSchema = z.object({ rotation: z.object({ id: z.string(), no: z.int() }).nullable() })

/** A member's side of the cluster CA rotation (rotation-steps.ts). */
export class RotationMember {
  readonly #core: Authority
  readonly #cluster: ClusterNode
  #leaderSeenMs: number
  /** Counts the peers tried while there was no leader, so that each attempt starts with the next peer. */
  #tried = 0

  constructor(core: Authority, cluster: ClusterNode) {
    this.#core = core
    this.#cluster = cluster
    this.#leaderSeenMs = core.clock.monotonic()
    core.nodeCalls.handle(takeCall, (input, from) => this.#give(input, from.nodeId))
  }

  get #own(): Interconnect {
    const { interconnect } = this.#core.folder
    if (interconnect === null) throw new Error('This cluster member has no peer keys.')
    return interconnect
  }

  /** Performs the next step, if any. @throws if the step fails; the job retries it */
  async look(): Promise<void> {
    const { clock, directory, proposer } = this.#core
    const { log, nodeId } = this.#cluster
    const now = clock.monotonic()
    // The status is null if etcd has reached no peer since its start, because it does not respond until then.
    if (log.status?.leader) this.#leaderSeenMs = now
    else if (now - this.#leaderSeenMs > leaderlessMs) {
      this.#leaderSeenMs = now
      await this.#catchUp()
      return
    }
    const rotation = directory.settings.get('interconnect')
    const { authority } = this.#own
    const step = memberStep({
      rotation,
      state: rotation === null ? 'waiting' : stateIn(rotation, nodeId),
      shows: authorityId(authority),
      hasKey: authority.key !== null,
      votes: this.#votes(nodeId),
      accepts: authorityIds(log.accepts),
    })
    if (step === 'take') await this.#take(rotation?.id ?? null)
    else if (step === 'restart') await this.#restart()
    else if (step !== 'none' && rotation !== null && log.writable)
      await proposer.propose('interconnect.step', systemActor, { id: rotation.id, node: nodeId, event: step })
  }

  /** Fetches the CA with this id from another member, or any CA if the id is null. */
  async #take(id: string | null): Promise<void> {
    const { folder } = this.#core
    const next = readNextAuthority(folder.path)
    if (next !== null && authorityId(next) === id) return this.#adopt({ ...next, issued: null })
    for (const peer of this.#cluster.peers()) {
      const publicKey = publicKeyText(this.#own.node.certificate)
      const grant = await this.#core.nodeCalls.call(takeCall, peer, { publicKey }).catch(() => null)
      if (grant === null || (id !== null && authorityId(grant) !== id)) continue
      return this.#adopt(grant)
    }
  }

  async #adopt({ issued, ...authority }: InterconnectAuthority & { issued: string | null }): Promise<void> {
    const { folder, clock, logger } = this.#core
    const { key } = this.#own.node
    const names = { nodeName: folder.identity.nodeId, ...folder.names(), nowMs: clock.now() }
    folder.interconnect = await adoptInterconnect(folder.path, authority, { ...names, key, issued })
    await forgetNextAuthority(folder.path, authority)
    this.#cluster.reload()
    logger.info({ authority: authorityId(authority) }, 'received a certificate from the cluster CA')
  }

  async #restart(): Promise<void> {
    const { folder, logger } = this.#core
    folder.interconnect = await forgetFormerAuthority(folder.path, this.#own)
    logger.info('restarting etcd so that it no longer trusts the previous cluster CA')
    await this.#cluster.log.restartEtcd()
  }

  /** Fetches a CA that this node missed. The others' etcd may reject its old certificate, but the peer link authenticates it by key. */
  async #catchUp(): Promise<void> {
    const known = this.#core.directory.settings.get('interconnect')?.no ?? 0
    const peers = this.#cluster.peers()
    for (let i = 0; i < peers.length; i += 1) {
      this.#tried += 1
      const peer = peers[this.#tried % peers.length]
      if (peer === undefined) continue
      using client = this.#cluster.clientOf(peer)
      const answer = await client.status().then(
        (status) => statusSchema.safeParse(status).data?.rotation ?? null,
        () => null,
      )
      // An equal number counts too: this node may have applied the start of the rotation, and stopped before it adopted the CA.
      if (answer === null || answer.no < known || answer.id === authorityId(this.#own.authority)) continue
      await this.#take(answer.id)
      if (authorityId(this.#own.authority) !== answer.id) continue
      await this.#cluster.log.restartEtcd()
      return
    }
  }

  /** Answers an authenticated member's request for the CA. */
  async #give({ publicKey }: z.output<typeof takeSchema>, nodeId: string) {
    const node = this.#core.directory.nodes.get(nodeId)
    if (node?.address == null || publicKeyHash(readPublicKey(publicKey)) !== node.peerKey)
      throw new HoldfastError('forbidden', 'Only a member with a registered key can get the cluster CA.')
    const next = readNextAuthority(this.#core.folder.path)
    // The node that created the next CA hands it out even before adopting it.
    const isWanted =
      next !== null && authorityId(next) === this.#core.directory.settings.get('interconnect')?.id
    const votes = this.#votes(nodeId)
    return grantTo(
      isWanted ? { ...this.#own, authority: next } : this.#own,
      { nodeId, address: node.address, publicKey, votes },
      this.#core.clock.now(),
    )
  }

  #votes(nodeId: string): boolean {
    return this.#cluster.etcdMembers.some(({ name, learner }) => name === nodeId && !learner)
  }
}
