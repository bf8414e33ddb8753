import type { ServerFrame } from '@holdfast/api/contract/frames'
import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Authority } from '../data/authority.ts'
import type { Part, Status } from '../data/part.ts'
import type { Standing } from '../data/standing.ts'
import { asNodeText, wording } from '../platform/texts.ts'
import type { ClusterNode } from './cluster-node.ts'
import { confirmationsOf } from './membership/confirmations.ts'

/**
 * How long /readyz waits for a started node to participate. A rolling restart must not stop the next node before then. The wait is
 * limited, because a node serves reads from its own state even without a quorum.
 */
const joinPatienceMs = 60_000

export function standingOf(cluster: ClusterNode): Standing {
  return {
    mode: 'cluster',
    isGateway: false,
    // Raft can elect a node whose state is far behind its log. Its jobs would then act on outdated data.
    leads: () => cluster.log.leads && !cluster.log.isCatchingUp,
    isCatchingUp: () => cluster.log.isCatchingUp,
    readOnly: () => (cluster.log.writable ? null : (cluster.log.reason ?? msg`The cluster is read-only.`)),
    notReady: () => cluster.notReadyBecause,
    isRemoved: () => cluster.isRemoved,
    leader: () => cluster.leader()?.id ?? null,
    voters: () => cluster.voterCount,
    confirmations: () => confirmationsOf(cluster),
    shown: (timeline) => cluster.shownTimeline(timeline),
    peers: cluster.links,
    remoteCore: null,
  }
}

export interface MemberPartOptions {
  core: Authority
  cluster: ClusterNode
  /** Sends a frame to every client. */
  broadcast: (frame: ServerFrame) => void
  /** Disconnects every client. */
  drain: (reason: Text) => void
  httpsPort: () => number
}

/** Runs the node's cluster membership. It notifies clients and raises alerts when the cluster is read-only or the node is not ready. */
export class MemberPart implements Part {
  readonly name = 'cluster'
  readonly committed = { node: () => this.#o.cluster.nodesChanged() }
  readonly hears = { certificates: () => this.#o.cluster.reload() }
  readonly #o: MemberPartOptions

  constructor(options: MemberPartOptions) {
    this.#o = options
  }

  get jobs() {
    return this.#o.cluster.jobs
  }

  async start(): Promise<void> {
    const { cluster, core, httpsPort } = this.#o
    await cluster.start(
      core,
      {
        writable: (writable, reason) => this.#quorumChanged(writable, reason),
        notReady: (reason) => this.#fitnessChanged(reason),
      },
      httpsPort(),
    )
  }

  async stop(): Promise<void> {
    await this.#o.cluster.stop()
  }

  status(): Partial<Status> {
    const { cluster, core } = this.#o
    const reason = cluster.notReadyBecause ?? cluster.versions.waitsBecause ?? core.holds.reason
    return {
      unready: reason === null ? null : { reason: inEnglish(reason) },
      readOnly: cluster.log.reason && inEnglish(cluster.log.reason),
      cluster: cluster.voterCount,
      joined: cluster.log.hasJoinedIn,
    }
  }

  #quorumChanged(writable: boolean, reason: Text | null): void {
    const { core, broadcast } = this.#o
    const { alerts, holds, logger } = core
    if (writable || holds.reason !== null) alerts.clear('quorum')
    else alerts.raise('alert', 'quorum', asNodeText(reason ?? msg`The cluster is read-only.`))
    logger.warn(
      { writable, reason: reason && inEnglish(reason) },
      writable ? 'the cluster is writable' : 'the cluster is read-only',
    )
    broadcast({
      t: 'notice',
      level: writable ? 'info' : 'alert',
      code: 'quorum',
      ...wording(reason ?? msg`The cluster is writable again.`),
    })
  }

  #fitnessChanged(reason: Text | null): void {
    const { core, drain } = this.#o
    if (reason === null) return
    core.alerts.raise('alert', 'unfit', asNodeText(reason))
    drain(reason)
  }
}

/**
 * Delays /readyz until this node participates in its cluster, but not for ever: the only survivor of a power cut must spool alarms.
 * A new node gets no traffic until it has the CA key, which only voters receive, because its first certificate lacks the public names.
 */
export function joining({ clock, folder }: Authority, cluster: ClusterNode): Part {
  let startedMs = 0
  return {
    name: 'joining',
    start: () => {
      startedMs = clock.monotonic()
    },
    status: () => {
      const isStarting = !cluster.log.hasJoinedIn && clock.monotonic() - startedMs < joinPatienceMs
      const isNew = folder.trust.authority.key === null && cluster.peers().length > 0
      return {
        unready: isStarting ? { reason: 'the node is not yet participating in its cluster' } : null,
        noTraffic: isNew ? 'the node is not a voter yet' : null,
      }
    },
  }
}
