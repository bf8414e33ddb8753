/**
 * Applies the version window to cluster members. A node cannot keep another one out of Raft, so the majority decides:
 *
 * - If most members would refuse the oldest one, they run, and refuse it on the peer link.
 * - Otherwise this node does not start its etcd, and so proposes no command that the oldest member lacks.
 *
 * The recorded versions only say whom to ask: after an update of a stopped cluster, they are all out of date.
 */
import * as z from 'zod'
import type { KnownPeer } from '../../data/membership.ts'
import type { PeerClient } from '../../peer/peer-client.ts'
import { isTooOld, oldestCompatible, type VersionGuard, whyTooOld } from '../../platform/version-window.ts'
import { compareVersions, isVersion } from '../../platform/versions.ts'

const askMs = 2000
const answerSchema = z.object({ version: z.string().max(64) })

export interface MemberVersionsOptions {
  version: string
  versionGuard: Pick<VersionGuard, 'check' | 'forget'>
  /** The other members, with their recorded versions. */
  peers: () => (KnownPeer & { version: string })[]
  clientOf: (peer: KnownPeer) => Pick<PeerClient, 'status' | 'call' | typeof Symbol.dispose>
}

export class MemberVersions {
  readonly #o: MemberVersionsOptions
  /** The latest answers, by node id. */
  readonly #answers = new Map<string, string>()

  constructor(options: MemberVersionsOptions) {
    this.#o = options
  }

  /** Why this node must not start its etcd; null: it may. */
  whyNotStart(): string | null {
    const { version: own, peers } = this.#o
    const others = peers().map((peer) => ({
      ...peer,
      version: this.#answers.get(peer.nodeId) ?? peer.version,
    }))
    const [oldest] = others
      .filter(({ version }) => isVersion(version))
      .toSorted((a, b) => compareVersions(a.version, b.version))
    if (oldest === undefined || !isTooOld(oldest.version, own)) return null
    const refusing = 1 + others.filter(({ version }) => isTooOld(oldest.version, version)).length
    if (refusing > (others.length + 1) / 2) return null
    if (this.#answers.has(oldest.nodeId)) return whyTooOld(oldest, own)
    return `This node is waiting for ${oldest.name}, which last ran version ${oldest.version}. Start that node with ${oldestCompatible(own)} or later.`
  }

  /** Asks the members for their versions, as long as one is recorded as too old. */
  async refresh(): Promise<void> {
    const { version: own, versionGuard } = this.#o
    const peers = this.#o.peers()
    const asked = peers.some(({ version }) => isTooOld(version, own)) ? peers : []
    for (const id of this.#answers.keys()) {
      if (asked.some(({ nodeId }) => nodeId === id)) continue
      this.#answers.delete(id)
      versionGuard.forget(id)
    }
    await Promise.all(
      asked.map(async (peer) => {
        const version = await this.#ask(peer).catch(() => null)
        if (version === null) return
        this.#answers.set(peer.nodeId, version)
        versionGuard.check(peer.nodeId, { name: peer.name, version })
      }),
    )
  }

  /** The status has no version before 0.5.0, but every release answers `update.machine`. */
  async #ask(peer: KnownPeer): Promise<string> {
    using client = this.#o.clientOf(peer)
    const status = answerSchema.safeParse(await client.status({ timeoutMs: askMs })).data
    return (status ?? answerSchema.parse(await client.call('update.machine', {}, { timeoutMs: askMs })))
      .version
  }
}
