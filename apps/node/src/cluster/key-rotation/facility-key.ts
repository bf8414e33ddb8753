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
 * Distributes the facility CA's key, which only voters hold and which is sent only over the peer link. A voter that lacks the key
 * requests it. That applies to a newly promoted node, which until then has only the certificate from its admission, and to every node
 * after the CA was replaced.
 */
export class FacilityKey implements Part {
  readonly name = 'facility-key'
  readonly jobs = [new Job({ name: 'ca-key-transfer', everyMs: lookMs, run: () => this.#look() })]
  readonly #core: Authority
  readonly #cluster: ClusterNode
  readonly #taken: () => Promise<void>

  /** @param taken called once this node has the key and can issue certificates, starting with its own */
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

  /** The certificate of the current CA if this node lacks its key, and otherwise null. */
  #lacking(): string | null {
    const { folder, directory } = this.#core
    const { certificate, key } = folder.trust.authority
    const present = directory.settings.get('ca')?.certificate ?? certificate
    return key === null || keyHash(present) !== keyHash(certificate) ? present : null
  }

  /** The peer link has already authenticated `nodeId` by its key. */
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
