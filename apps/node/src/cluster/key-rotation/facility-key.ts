import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import type { Authority } from '../../data/authority.ts'
import { memberCall } from '../../data/calls/definition.ts'
import type { Part } from '../../data/part.ts'
import { Job } from '../../platform/jobs/job.ts'
import { keyHash } from '../../trust/certificates.ts'
import { authorityKey, keepAuthority } from '../../trust/files.ts'
import type { ClusterNode } from '../cluster-node.ts'

const lookMs = 1000
const takeCall = memberCall(
  'facility.key',
  z.object({ id: z.string().max(64) }),
  z.object({ key: z.string().max(8000) }),
)

/**
 * The key of the facility's authority is with the nodes that vote, and goes from one to the other over the peer link alone.
 * A node asks for it when it votes and lacks it: a new node, which until then has the one certificate that it was admitted with, and
 * every node when another authority has taken the place of the present one.
 */
export class FacilityKey implements Part {
  readonly name = 'facility-key'
  readonly jobs = [new Job({ name: 'ca-key-transfer', everyMs: lookMs, run: () => this.#look() })]
  readonly #core: Authority
  readonly #cluster: ClusterNode
  readonly #taken: () => Promise<void>

  /** @param taken this node can issue certificates now, its own first */
  constructor(core: Authority, cluster: ClusterNode, taken: () => Promise<void>) {
    this.#core = core
    this.#cluster = cluster
    this.#taken = taken
    core.nodeCalls.handle(takeCall, ({ id }, from) => this.#give(id, from.nodeId))
  }

  async #look(): Promise<void> {
    const { folder, logger } = this.#core
    if (!this.#votes(folder.identity.nodeId)) return
    const certificate = this.#lacking()
    if (certificate === null) return
    const id = keyHash(certificate)
    for (const peer of authorityKey(folder.path, id) === null ? this.#cluster.peers() : []) {
      const given = await this.#core.nodeCalls.call(takeCall, peer, { id }).catch(() => null)
      if (given === null) continue
      await keepAuthority(folder.path, { certificate, key: given.key })
      logger.info({ authority: id }, "received the facility's CA key")
      break
    }
    if (authorityKey(folder.path, id) !== null) await this.#taken()
  }

  /** The authority that this node should have with its key, and has not. */
  #lacking(): string | null {
    const { folder, directory } = this.#core
    const { certificate, key } = folder.trust.authority
    const present = directory.settings.get('ca')?.certificate ?? certificate
    return key === null || keyHash(present) !== keyHash(certificate) ? present : null
  }

  /** The peer link knows the other node by its own key. */
  #give(id: string, nodeId: string): { key: string } {
    const key = authorityKey(this.#core.folder.path, id)
    if (!this.#votes(nodeId))
      throw new HoldfastError('forbidden', "Only voters may hold the facility's CA key.")
    if (key === null)
      throw new HoldfastError('busy', 'This node does not have the key yet.', { retryAfterMs: lookMs })
    return { key }
  }

  #votes(nodeId: string): boolean {
    return this.#cluster.etcdMembers.some(({ name, learner }) => name === nodeId && !learner)
  }
}
