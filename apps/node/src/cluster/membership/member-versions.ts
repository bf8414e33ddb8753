/**
 * Applies the version window to cluster members. A node cannot keep another one out of Raft, so the majority decides:
 *
 * - If most members would refuse the oldest one, they run, and refuse it on the peer link.
 * - Otherwise this node does not start its etcd, and so proposes no command that the oldest member lacks.
 *
 * The recorded versions only say whom to ask: after an update of a stopped cluster, they are all out of date.
 */

import { msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import type { KnownPeer } from '../../data/membership.ts'
import type { PeerClient } from '../../peer/peer-client.ts'
import { Job } from '../../platform/jobs/job.ts'
import { isTooOld, oldestCompatible, type VersionGuard, whyTooOld } from '../../platform/version-window.ts'
import { compareVersions, isVersion } from '../../platform/versions.ts'
import type { NodeRecord } from '../../state/directory.ts'

const refreshMs = 1000
const askMs = 2000
const answerSchema = z.object({ version: z.string().max(64) })

export interface MemberVersionsOptions {
  version: string
  versionGuard: Pick<VersionGuard, 'check' | 'forget'>
}

interface Cluster {
  nodes: readonly Pick<NodeRecord, 'id' | 'version'>[]
  peers(): readonly KnownPeer[]
  clientOf(peer: KnownPeer): PeerClient
  log: { wait(reason: Text): void }
  /** The next step towards starting etcd. */
  check: { start(): void }
}

export class MemberVersions {
  readonly job = new Job({
    name: 'member-versions',
    everyMs: refreshMs,
    runsAtStart: true,
    run: async () => {
      await this.refresh()
      if (this.waitsBecause !== null) this.start({ isAlone: false })
    },
  })
  /** Why this node has not started its etcd; null: it does not wait for an update. */
  waitsBecause: Text | null = null
  readonly #o: MemberVersionsOptions
  readonly #cluster: Cluster
  /** The latest answers, by node id. */
  readonly #answers = new Map<string, string>()

  constructor(options: MemberVersionsOptions, cluster: Cluster) {
    this.#o = options
    this.#cluster = cluster
  }

  /** Lets this node take part, now or once the members' versions allow it. */
  start({ isAlone }: { isAlone: boolean }): void {
    this.waitsBecause = isAlone ? null : this.whyNotStart()
    if (this.waitsBecause === null) this.#cluster.check.start()
    else this.#cluster.log.wait(this.waitsBecause)
  }

  /** The other members, with their recorded versions. */
  #peers(): (KnownPeer & { version: string })[] {
    const recorded = new Map(this.#cluster.nodes.map(({ id, version }) => [id, version]))
    return this.#cluster.peers().map((peer) => ({ ...peer, version: recorded.get(peer.nodeId) ?? '' }))
  }

  /** Why this node must not start its etcd; null: it may. */
  whyNotStart(): Text | null {
    const { version: own } = this.#o
    const others = this.#peers().map((peer) => ({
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
    return msg`This node is waiting for ${oldest.name}, which last ran version ${oldest.version}. Start that node with ${oldestCompatible(own)} or later.`
  }

  /** Asks the members for their versions, as long as one is recorded as too old. */
  async refresh(): Promise<void> {
    const { version: own, versionGuard } = this.#o
    const peers = this.#peers()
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

  /** A member that is too old has no version in its status, but it answers `update.machine`. */
  async #ask(peer: KnownPeer): Promise<string> {
    using client = this.#cluster.clientOf(peer)
    const status = answerSchema.safeParse(await client.status({ timeoutMs: askMs })).data
    return (status ?? answerSchema.parse(await client.call('update.machine', {}, { timeoutMs: askMs })))
      .version
  }
}
