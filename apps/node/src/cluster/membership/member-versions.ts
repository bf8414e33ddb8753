/**
 * Applies the version window to cluster members. While any member is recorded with a version that is too old, the previous release
 * applies the log under that version's rules, which this one lacks. So until the records are current, every member needs this release.
 * A node cannot keep another one out of Raft, so the majority decides:
 *
 * - If most members have this release, they run, and refuse the others on the peer link.
 * - Otherwise this node does not start its etcd, and so proposes nothing.
 *
 * The recorded versions only say whether to ask: after an update of a stopped cluster, they are all out of date.
 */

import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import type { KnownPeer } from '../../data/membership.ts'
import type { PeerClient } from '../../peer/peer-client.ts'
import { Job } from '../../platform/jobs/job.ts'
import {
  isEarlierRelease,
  isTooOld,
  oldestCompatible,
  type VersionGuard,
} from '../../platform/version-window.ts'
import type { NodeRecord } from '../../state/directory.ts'

const refreshMs = 1000
const askMs = 2000
const answerSchema = z.object({ version: z.string().max(64) })

export interface MemberVersionsOptions {
  version: string
  versionGuard: Pick<VersionGuard, 'refuse' | 'refusalOf' | 'forget'>
}

interface Cluster {
  nodeId: string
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
    if (!this.#skipsRelease) return null
    const { version: own } = this.#o
    const peers = this.#peers()
    const older = peers
      .map((peer) => ({ ...peer, version: this.#answers.get(peer.nodeId) ?? peer.version }))
      .filter(({ version }) => isEarlierRelease(version, own))
    const awaited = older.find(({ nodeId }) => this.#answers.has(nodeId)) ?? older[0]
    if (awaited === undefined || older.length < (peers.length + 1) / 2) return null
    if (this.#answers.has(awaited.nodeId)) return this.#refusal(awaited)
    return msg`This node is waiting for ${awaited.name}, which last ran version ${awaited.version}. Start that node with ${own} or later.`
  }

  get #skipsRelease(): boolean {
    return this.#cluster.nodes.some(({ version }) => isTooOld(version, this.#o.version))
  }

  #refusal({ name, version }: { name: string; version: string }): NodeText {
    const { version: own } = this.#o
    const skipped = oldestCompatible(own)
    return msg`The node ${name} runs version ${version}, but a cluster that skips ${skipped} needs ${own} on every member. Update it to ${own}. If the update to ${own} has rolled back, update every member to ${skipped} first.`
  }

  /** The version that a member runs while the records are out of date; undefined: its record counts. */
  runningVersion(nodeId: string): string | undefined {
    return nodeId === this.#cluster.nodeId && this.#skipsRelease ? this.#o.version : this.#answers.get(nodeId)
  }

  /** Why this node refuses a member; null: it does not. */
  refusalOf(nodeId: string): string | null {
    return this.#o.versionGuard.refusalOf(nodeId)
  }

  /** Asks the members for their versions, as long as one is recorded as too old. */
  async refresh(): Promise<void> {
    const { version: own, versionGuard } = this.#o
    const asked = this.#skipsRelease ? this.#peers() : []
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
        if (isEarlierRelease(version, own))
          versionGuard.refuse(peer.nodeId, this.#refusal({ ...peer, version }))
        else versionGuard.forget(peer.nodeId)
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
