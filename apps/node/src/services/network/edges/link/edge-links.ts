import type { Duplex } from 'node:stream'
import { type EdgeView, type LineSettings, lineSettings } from '@holdfast/api/contract/edges'
import { closeCodes } from '@holdfast/api/contract/frames'
import { msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Listeners } from '../../../../data/changes.ts'
import type { NodeValues } from '../../../../data/node-values.ts'
import type { Part } from '../../../../data/part.ts'
import { type BundleSource, LinkStreams, type SiteLink } from '../../../../edge/link/link-streams.ts'
import { LinkUsage } from '../../../../edge/link/link-usage.ts'
import type { PagerLink, PagerLinkOptions } from '../../../../edge/link/pager-requests.ts'
import type { EdgeFrame, StateFrame } from '../../../../edge/link/protocol.ts'
import { heartbeatsKind } from '../../../../edge/link/protocol.ts'
import { type MeteredLink, quotaAlertsJob } from '../../../../edge/link/quota-alerts.ts'
import type { Log } from '../../../../log/log.ts'
import { noChanges } from '../../../../log/settle.ts'
import type { Alerts } from '../../../../platform/alerts.ts'
import { linkBoundary } from '../../../../platform/error-boundary.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import type { Logger } from '../../../../platform/logger.ts'
import { throughEdge } from '../../../../platform/networks.ts'
import type { VersionGuard } from '../../../../platform/version-window.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { EdgeRecord } from '../../../../state/directory.ts'
import type { DpopVerifier } from '../../../../trust/dpop.ts'
import { courierEdgeVersion } from '../../../../upgrade/courier-place.ts'
import type { Heartbeats } from '../../../alarms/heartbeats/heartbeats.ts'
import type { UnstoredAlarms } from '../../../alarms/runtime/unstored/unstored-alarms.ts'
import type { EdgeCalls } from '../../../cluster/nodes/edge-calls.ts'
import type { Presence } from '../../../devices/presence/presence.ts'
import { presenceKind, typingSchema } from '../../../devices/presence/presence-peers.ts'
import { everyone, revalidationListeners } from '../../../identity/auth/revalidation.ts'
import type { Budgets } from '../../../messaging/budgets/budgets.ts'
import type { Conversations } from '../../../messaging/messages/conversations.ts'
import type { LostEntries } from '../../../messaging/messages/lost-entries.ts'
import type { EdgeAlertChanges } from '../../../operations/alerts/edge-alerts.ts'
import type { Loads } from '../../../operations/overview/loads.ts'
import { topologyKind } from '../../topology/reports.ts'
import type { Topology } from '../../topology/topology.ts'
import { CourierSocket, carry } from '../courier/courier-socket.ts'
import { returnQueueOfRemoved } from '../courier/removed-node.ts'
import { Feed } from '../feed/feed.ts'
import { Replicator, type ReplicatorOptions } from '../feed/replicator.ts'
import { forwardedWritesFor } from '../inbound/forwarded-writes-for.ts'
import { CloneWatch } from '../registry/clone-watch.ts'
import { EdgeRegistry, type EdgeRegistryOptions } from '../registry/edge-registry.ts'
import { edgeView } from '../registry/edge-view.ts'
import { ClosedLinks } from './closed-links.ts'
import { parseEdgeFrame, spoken } from './edge-frames.ts'
import { EdgeLink, type EdgeSocket } from './edge-link.ts'
import { told } from './ephemeral-messages.ts'
import {
  type AuthenticatedLink,
  LinkHandshake,
  notKnown,
  notOurs,
  positionSchema,
  type Wire,
} from './link-handshake.ts'
import { leaveReadOnly, watchLink } from './link-watch.ts'
import { serveReadOnly } from './read-only-link.ts'
import { RelayLinks } from './relay-links.ts'
import type { TypingPeers } from './typing-peers.ts'
import { UnrecordedSessions } from './unrecorded-sessions.ts'
import { UnstoredFeed } from './unstored-feed.ts'

/** Within the JSON of an entry; quotation marks of its text are escaped. */
const urgentSign = /"priority":"urgent"|"ack":|"allClear":/

const closedLinksMs = 5000

export interface EdgeLinksOptions extends EdgeRegistryOptions, Pick<ReplicatorOptions, 'snmpUsers'> {
  log: Log
  values: NodeValues
  dpop: DpopVerifier
  conversations: Conversations
  budgets: Pick<Budgets, 'hold' | 'note'>
  presence: Presence
  typing: TypingPeers
  unstored: Pick<UnstoredAlarms, 'follow'>
  loads: Loads
  edgeCalls: EdgeCalls
  heartbeats: Pick<Heartbeats, 'exchange' | 'interrupted'>
  edgeAlerts: Pick<EdgeAlertChanges, 'heard'>
  timelineWriter: Parameters<typeof told>[0]['timelineWriter']
  takeDelegated: Parameters<typeof told>[0]['takeDelegated']
  topology: Pick<Topology, 'follow' | 'unfollow' | 'heard'>
  alerts: Alerts
  logger: Logger
  versionGuard: VersionGuard
  /** Why this node takes no changes; null: it does. */
  readOnly: () => Text | null
  isReadOnlyMember: () => boolean
  /** Null in a cluster. */
  lost: Pick<LostEntries, 'heardOfEdge'> | null
  /** Answers what somebody at an edge node asks over its line. */
  serve: (connection: Duplex, remote: string) => void
  forwardPages: (options: PagerLinkOptions) => PagerLink
  files: { serve(stream: Duplex, link: SiteLink): unknown }
  bundles: BundleSource
}

/** This node's links to the edge nodes that follow it. */
export class EdgeLinks implements Part {
  readonly name = 'edges'
  readonly registry: EdgeRegistry
  readonly api: { edges: EdgeRegistry }
  readonly committed: Listeners
  readonly #o: EdgeLinksOptions
  readonly #feed: Feed
  readonly #links = new Map<string, { line: EdgeLink; socket: EdgeSocket }>()
  /** What was sent to each edge node lately. */
  readonly #usage = new Map<string, LinkUsage>()
  readonly #copies = new CloneWatch()
  readonly #relays: RelayLinks
  readonly #unrecorded: UnrecordedSessions
  readonly #closedAt: ClosedLinks
  readonly jobs = [
    new Job({
      name: 'closed-links',
      everyMs: closedLinksMs,
      runsAtStart: true,
      run: async () => {
        await this.#recordClosed()
        await this.#unrecorded.record()
      },
    }),
  ]
  /** Takes over an upgraded WebSocket, which has to show whose it is. */
  readonly accept: LinkHandshake['accept']

  constructor(options: EdgeLinksOptions) {
    this.#o = options
    this.jobs.push(quotaAlertsJob(options, () => this.#metered()))
    this.#closedAt = new ClosedLinks(options.values)
    this.#unrecorded = new UnrecordedSessions(options)
    this.#feed = new Feed(options.db, options.directory)
    this.registry = new EdgeRegistry(options, this.#feed, (edge) => this.#view(edge))
    this.api = { edges: this.registry }
    const handshake = new LinkHandshake({ ...options, onKnown: (line) => this.#follow(line) })
    this.accept = (socket, origin, wire) => handshake.accept(socket, origin, wire)
    this.#relays = new RelayLinks({ ...options, authorities: () => this.#authorities() })
    const lines = () => [...this.#links.values()].map(({ line }) => line)
    const revalidate = (isAffected = everyone) => {
      for (const { forwardedWrites } of lines()) forwardedWrites.delegated.revalidate(isAffected)
    }
    this.committed = {
      // The edges come back at once, and learn what both have in common.
      branch: () => {
        for (const { socket } of this.#links.values()) socket.close(closeCodes.shuttingDown)
      },
      entries: (all) => {
        if (this.#links.size === 0) return
        const written = all.map(({ channelNo, text }) => ({ channelNo, isUrgent: urgentSign.test(text) }))
        for (const { follower } of lines())
          for (const { channelNo, isUrgent } of written) follower.written(channelNo, isUrgent)
      },
      marks: (all) => {
        for (const { follower } of lines()) for (const { marks: receipts } of all) follower.moved(receipts)
      },
      node: () => this.#relays.changed(),
      edge: (ids) => {
        // A refused node was removed, or has reached another core node after its update.
        for (const id of ids)
          if (options.directory.edges.get(id)?.node !== null) options.versionGuard.forget(id)
        this.#relays.look()
        for (const { line } of this.#links.values()) if (line.follower.edge === undefined) line.remove()
        if (this.#copies.isOver((id) => options.directory.edges.has(id))) options.alerts.clear('edge-copy')
      },
      ...revalidationListeners(options.directory, revalidate),
      // Their people's channels may be new to an edge node.
      group: (ids) => {
        for (const { follower } of lines())
          if (ids.some((id) => follower.edge?.groups?.has(id))) follower.rescope()
      },
      setting: (keys) => {
        revalidate()
        if (keys.includes('ca')) this.#relays.changed()
      },
      any: () => {
        for (const line of lines()) line.wake()
      },
    }
  }

  /** A node that was killed or had no quorum could not record its closed links, so the other members still count them as connected. */
  async #recordClosed(): Promise<void> {
    const { folder, directory, proposer } = this.#o
    const node = folder.identity.nodeId
    this.#closedAt.forget((id) => directory.edges.get(id)?.node !== node)
    for (const { id, node: followed, version, remote } of directory.edges.values())
      if (followed === node && !this.#links.has(id) && !this.#relays.has(id))
        await proposer.propose('edge.met', systemActor, {
          id,
          node,
          isOpen: false,
          version,
          remote,
          closedAt: this.#closedAt.get(id),
        })
  }

  stop(): void {
    this.#closedAt.stop()
    this.#relays.stop()
    for (const { socket } of this.#links.values()) socket.close(closeCodes.shuttingDown)
  }

  /** Ids of the sessions that are in use at edge nodes which follow this node. */
  *openSessions(): Iterable<string> {
    for (const { line } of this.#links.values()) yield* line.forwardedWrites.delegated.open()
  }

  /**
   * Serves an edge node by frames that were carried here, as over a line.
   * @throws HoldfastError `forbidden` when it is none of the facility's
   */
  async *carried(edgeId: string, frames: AsyncGenerator<unknown>): AsyncGenerator<StateFrame> {
    const first: unknown = (await frames.next()).value
    const { place: position } = positionSchema.parse(first)
    await this.#catchUp()
    const edge = this.#o.directory.edges.get(edgeId)
    async function* edgeFrames(): AsyncGenerator<EdgeFrame> {
      for await (const frame of frames) yield spoken.parse(frame) as EdgeFrame
    }
    if (edge === undefined) {
      yield* returnQueueOfRemoved(
        forwardedWritesFor(this.#o, this.registry.removed(edgeId), { remote: 'courier', isRemoved: true }),
        edgeFrames(),
      )
      return
    }
    if (edge.key === null || edge.isRelay) throw notOurs()
    // The messages of every release are imported. `coreCourier` withholds the reply from a node that is too old.
    // A node with a link may have been updated since it wrote the file.
    const version = edge.node === null ? courierEdgeVersion(first) : edge.version
    this.#o.versionGuard.check(edge.id, { name: edge.name, version })
    const socket = new CourierSocket()
    const usage = new LinkUsage(this.#o.clock, () => lineSettings.parse({}))
    const { line } = this.#open(socket, edge, { remote: 'courier', wire: socket, usage, isCourier: true })
    // There it hears of what is committed meanwhile.
    const key = `courier ${edge.id}`
    this.#links.set(key, { line, socket })
    try {
      yield* carry({ line, socket }, { place: position, edgeFrames: edgeFrames(), index: this.#o.log.index })
    } finally {
      this.#links.delete(key)
      socket.terminate()
    }
  }

  /** A node that is behind would take from an edge node what it lacks itself. @throws when it cannot be sure to have the newest */
  async #catchUp(): Promise<void> {
    const reason = this.#o.readOnly()
    if (reason !== null) throw noChanges(reason)
    await this.#o.log.readIndex()
  }

  async #follow({ socket, edge, version, remote, wire, place: position }: AuthenticatedLink): Promise<void> {
    const { directory, log, logger, clock, alerts, folder, presence, typing, topology } = this.#o
    const isSite = !edge.isRelay && !edge.isGateway
    const isReadOnly = isSite && this.#o.isReadOnlyMember() && this.#feed.sharedWith(position.branch) === null
    // Relays and gateways serve reads from a read-only node too.
    if (isSite && !isReadOnly) await this.#catchUp()
    else if (!isSite && position.index > log.index) await log.readIndex()
    if (socket.readyState !== socket.OPEN) return
    // It may have been removed since it showed its key: a removal finds only the lines that are open.
    if (!directory.edges.has(edge.id)) throw notKnown()
    const node = folder.identity.nodeId
    const met = (isOpen: boolean) => this.#met({ id: edge.id, node, isOpen, version, remote })
    const settings = () => this.#settings(edge.id)
    const usage = this.#usage.get(edge.id) ?? new LinkUsage(clock, settings)
    this.#usage.set(edge.id, usage)
    if (edge.isRelay) {
      void met(true)
      const link = { edge, socket, wire, usage, settings }
      this.#relays.open(link, () => directory.edges.has(edge.id) && void met(false))
      return
    }
    const forwardsPages = edge.channels !== null || edge.groups !== null
    const { line, streams } = this.#open(socket, edge, { remote, wire, usage, forwardsPages })
    if (isReadOnly) {
      // Under its own key, because the site does not count as connected.
      const key = `read-only ${edge.id}`
      this.#links.get(key)?.socket.terminate()
      this.#links.set(key, { line, socket })
      socket.once('close', () => this.#links.get(key)?.socket === socket && this.#links.delete(key))
      return serveReadOnly(this.#o, { socket, line, place: position, forwardsPages })
    }
    const older = this.#links.get(edge.id)
    this.#links.set(edge.id, { line, socket })
    older?.socket.terminate()
    if (older !== undefined && this.#copies.replaced(edge.id, clock.monotonic()))
      alerts.raise(
        'alert',
        'edge-copy',
        msg`Two machines are running as the edge node ${edge.name}; one is a copy. No data is lost, but both are slow. Stop one, remove ${edge.name}, and join the other again.`,
      )
    const delayMs = watchLink(socket, clock)
    leaveReadOnly(socket, edge, this.#o.readOnly)
    const boundary = linkBoundary(logger, socket, { transport: 'edge link', edge: edge.name })
    socket.on(
      'message',
      boundary.guard((data, isBinary) => {
        if (isBinary) {
          if (!streams.receive(data as Buffer)) socket.terminate()
          return
        }
        const frame = parseEdgeFrame(String(data))
        if (frame === null) socket.terminate()
        else if (frame.t === 'tell') told(this.#o, { edge, line }, frame)
        else line.receive(frame)
      }),
    )
    socket.once('close', () => {
      if (this.#links.get(edge.id)?.socket !== socket) return
      this.#links.delete(edge.id)
      presence.unfollow(edge.id)
      typing.edges.delete(edge.id)
      this.#o.heartbeats.exchange.unfollow(edge.id)
      if (edge.isGateway) this.#o.heartbeats.interrupted()
      topology.unfollow(edge.id)
      if (directory.edges.has(edge.id)) void met(false)
    })
    logger.info({ edge: edge.name, remote, index: position.index }, 'edge node connected')
    line.begin(position)
    for (const id of line.follower.sessions.unrecorded) this.#unrecorded.add(edge.id, id)
    this.#o.edgeCalls.attach(edge.id, { line, socket })
    const sendPresence = () => presence.follow(edge.id, (payload) => line.tell(presenceKind, payload))
    line.told.onStale = sendPresence
    sendPresence()
    this.#o.heartbeats.exchange.follow(edge.id, (payload) =>
      line.tell(heartbeatsKind, payload, { isUrgent: true }),
    )
    typing.edges.set(edge.id, (kind, payload) => {
      const channel = directory.channels.get(typingSchema.safeParse(payload).data?.channel ?? '')
      if (channel !== undefined && line.follower.has(channel.no)) line.tell(kind, payload)
    })
    topology.follow(edge.id, {
      tell: (payload) => line.tell(topologyKind, payload),
      delayMs,
      lacks: () => line.follower.lacks,
    })
    void met(true)
  }

  #met(line: {
    id: string
    node: string
    isOpen: boolean
    version: string
    remote: string
  }): Promise<unknown> {
    const { proposer, logger, clock } = this.#o
    if (line.isOpen) this.#closedAt.forget((id) => id === line.id)
    else this.#closedAt.set(line.id, clock.now())
    return proposer
      .propose('edge.met', systemActor, line)
      .catch((error: Error) => logger.debug({ err: error }, "could not record an edge node's link state"))
  }

  #open(
    socket: EdgeSocket,
    edge: EdgeRecord,
    {
      remote,
      wire,
      usage,
      forwardsPages,
      isCourier,
    }: {
      remote: string
      wire: Wire
      usage: LinkUsage
      forwardsPages?: boolean
      isCourier?: boolean
    },
  ): { line: EdgeLink; streams: LinkStreams } {
    const { directory, log, clock, logger, serve, files, bundles } = this.#o
    const isTextUsedUp = () => usage.isUsedUp('text')
    const follower = new Replicator({
      ...this.#o,
      edgeId: edge.id,
      feed: this.#feed,
      isTextUsedUp,
      onLost: (lost) => this.#o.lost?.heardOfEdge(lost),
    })
    const site: SiteLink = {
      ...{ edgeId: edge.id, remote, usage },
      hasChannel: (no) => follower.has(no),
      authorOf: (write) => forwardedWrites.authorOf(write),
    }
    const streams = new LinkStreams({
      wake: () => line.wake(),
      opened: (stream, { from, isOwn, bundle }) => {
        if (bundle) bundles.serve(stream, bundle, site)
        else if (isOwn && !edge.isGateway) files.serve(stream, site)
        else serve(stream, throughEdge(from, { remote, name: edge.name }))
      },
    })
    const onUnrecorded = (sessionId: string) => {
      this.#unrecorded.add(edge.id, sessionId)
      follower.addUnrecorded(sessionId)
    }
    const forwardedWrites = forwardedWritesFor(this.#o, edge, {
      remote,
      isGateway: edge.isGateway,
      ...(edge.isGateway && !isCourier && { onUnrecorded }),
      has: (no) => follower.has(no),
      firstHead: (no) => follower.firstHeads.get(no),
    })
    const pagers = forwardsPages
      ? this.#o.forwardPages({ edgeId: edge.id, wake: () => line.wake(), isTextUsedUp })
      : undefined
    const unstored = new UnstoredFeed({
      directory,
      log,
      edgeId: edge.id,
      subscribers: () => pagers?.subscribers() ?? [],
    })
    const line: EdgeLink = new EdgeLink({
      socket,
      wire,
      streams,
      usage,
      clock,
      settings: () => this.#settings(edge.id),
      follower,
      forwardedWrites,
      pagers,
      unstored,
      log,
      logger,
      certify: (value) => this.registry.renew(value, edge.id),
    })
    if (!isCourier)
      socket.once(
        'close',
        this.#o.unstored.follow((list) => unstored.update(list) && line.wake()),
      )
    return { line, streams }
  }

  #metered(): MeteredLink[] {
    return [...this.#usage].flatMap(([id, usage]) => {
      const edge = this.#o.directory.edges.get(id)
      return edge ? [{ site: edge.name, usage, isClosed: !this.#links.has(id) }] : []
    })
  }

  #settings(edgeId: string): LineSettings {
    return this.#o.directory.edges.get(edgeId)?.line ?? lineSettings.parse({})
  }

  /** PEM of every authority that the certificate of a node may be of. */
  #authorities(): string {
    const { folder, directory } = this.#o
    return folder.trust.authority.certificate + (directory.settings.get('ca')?.certificate ?? '')
  }

  #view(edge: EdgeRecord): EdgeView {
    const { directory, folder } = this.#o
    // A node that was killed cannot report its closed links.
    const isOpen =
      edge.node === folder.identity.nodeId
        ? this.#links.has(edge.id) || this.#relays.has(edge.id)
        : edge.node !== null && directory.nodes.has(edge.node)
    const view = edgeView(edge, directory, {
      isOpen,
      usage: edge.isRelay ? undefined : this.#usage.get(edge.id),
    })
    const closedAt = edge.node === folder.identity.nodeId ? this.#closedAt.get(edge.id) : undefined
    return { ...view, since: closedAt ?? view.since }
  }
}
