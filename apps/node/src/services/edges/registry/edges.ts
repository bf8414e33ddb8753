import type { Duplex } from 'node:stream'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import {
  type EdgeAdmission,
  type EdgeCertificate,
  type EdgeCertify,
  type EdgeCost,
  type EdgeInvite,
  type EdgeJoin,
  type EdgeLine as EdgeLineChange,
  type EdgeRemove,
  type EdgesApi,
  type EdgeView,
  type FormerEdgeView,
  type LineSettings,
  lineSettings,
} from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import type Database from 'better-sqlite3'
import { encodeEdgeCode, type FacilityCode, newSecret, secretHash } from '../../../cluster/join/join-code.ts'
import type { Config } from '../../../config/config.ts'
import type { Listeners } from '../../../data/changes.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Part } from '../../../data/part.ts'
import { courierKey } from '../../../edge/courier/courier-file.ts'
import { LinkStreams, type SiteLink } from '../../../edge/link/link-streams.ts'
import { LinkUsage } from '../../../edge/link/link-usage.ts'
import type { EdgeFrame, StateFrame } from '../../../edge/link/protocol.ts'
import type { Log } from '../../../log/log.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { noChanges } from '../../../log/settle.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { throughEdge } from '../../../platform/networks.ts'
import { newId } from '../../../platform/random.ts'
import { caChangeOf, caSetting } from '../../../state/ca-change.ts'
import { callerActor, systemActor } from '../../../state/commands.ts'
import type { Directory, EdgeRecord } from '../../../state/directory.ts'
import type { DpopVerifier } from '../../../trust/dpop.ts'
import { issuerOf } from '../../../trust/files.ts'
import type { SessionGuard } from '../../auth/session-guard.ts'
import type { Budgets } from '../../budgets/budgets.ts'
import type { Conversations } from '../../messages/conversations.ts'
import type { LostEntries } from '../../messages/lost-entries.ts'
import type { EdgeCalls } from '../../nodes/edge-calls.ts'
import type { Loads } from '../../overview/loads.ts'
import type { Presence } from '../../presence/presence.ts'
import { presenceKind, typingSchema } from '../../presence/presence-peers.ts'
import { topologyKind } from '../../topology/reports.ts'
import type { Topology } from '../../topology/topology.ts'
import { CourierSocket, carry } from '../courier/courier-socket.ts'
import { returnQueueOfRemoved } from '../courier/removed-node.ts'
import { Feed } from '../feed/feed.ts'
import { Replicator, type ReplicatorOptions } from '../feed/replicator.ts'
import { forwardedWritesFor } from '../inbound/forwarded-writes-for.ts'
import { parseEdgeFrame, spoken } from '../link/edge-frames.ts'
import { EdgeLink, type EdgeSocket } from '../link/edge-link.ts'
import { told } from '../link/ephemeral-messages.ts'
import {
  type AuthenticatedLink,
  LinkHandshake,
  notKnown,
  notOurs,
  placeSchema,
  type Wire,
} from '../link/link-handshake.ts'
import { leaveReadOnly, watchLink } from '../link/link-watch.ts'
import { RelayLinks } from '../link/relay-links.ts'
import type { TypingPeers } from '../link/typing-peers.ts'
import { CloneWatch } from './clone-watch.ts'
import { edgeCertificates } from './edge-certificate.ts'
import { edgeView } from './edge-view.ts'
import { costOf, scopeOf } from './scope.ts'

const minuteMs = 60_000
/** Names by which each machine calls itself. */
const isOwnMachine = /^(localhost|127\..*|::1)$/
/** A gateway that has been away for so long does not come back. */
const goneMs = 24 * 60 * minuteMs

/** Within the JSON of an entry; quotation marks of its text are escaped. */
const urgentSign = '"priority":"urgent"'

export interface EdgesOptions extends Pick<ReplicatorOptions, 'snmpUsers'> {
  folder: DataFolder
  db: Database.Database
  directory: Directory
  log: Log
  proposer: Proposer
  dpop: DpopVerifier
  sessions: SessionGuard
  conversations: Conversations
  budgets: Pick<Budgets, 'hold' | 'note'>
  presence: Presence
  typing: TypingPeers
  loads: Loads
  edgeCalls: EdgeCalls
  config: Pick<Config, 'publicNames' | 'clusterAddress'>
  topology: Pick<Topology, 'follow' | 'unfollow' | 'heard'>
  clock: Clock
  alerts: Alerts
  logger: Logger
  version: string
  /** Why this node takes no changes; null: it does. */
  readOnly: () => string | null
  /** Null in a cluster. */
  lost: Pick<LostEntries, 'heardOfEdge'> | null
  /** Where edge nodes reach this facility, and by what they know it. */
  facility: () => Omit<FacilityCode, 'secret'>
  /** Resolves when this node has the CA that is in force, if it can. */
  renewed: () => Promise<void>
  /** Answers what somebody at an edge node asks over its line. */
  serve: (connection: Duplex, remote: string) => void
  /** Null: the files service runs in another process. */
  files: { serve(stream: Duplex, link: SiteLink): unknown } | null
}

/** The edge nodes of the facility, and this node's lines to those that follow it. */
export class Edges implements Part, EdgesApi {
  readonly name = 'edges'
  readonly api = { edges: this }
  readonly committed: Listeners
  readonly #o: EdgesOptions
  readonly #feed: Feed
  readonly #lines = new Map<string, { line: EdgeLink; socket: EdgeSocket }>()
  /** What was sent to each edge node lately. */
  readonly #usage = new Map<string, LinkUsage>()
  readonly #copies = new CloneWatch()
  readonly #relays: RelayLinks
  /** Takes over an upgraded WebSocket, which has to show whose it is. */
  readonly accept: LinkHandshake['accept']

  constructor(options: EdgesOptions) {
    this.#o = options
    this.#feed = new Feed(options.db, options.directory)
    const door = new LinkHandshake({ ...options, onKnown: (line) => this.#follow(line) })
    this.accept = (socket, origin, wire) => door.accept(socket, origin, wire)
    this.#relays = new RelayLinks({ ...options, authorities: () => this.#authorities() })
    const lines = () => [...this.#lines.values()].map(({ line }) => line)
    const revalidate = () => {
      for (const { speakers } of lines()) speakers.revalidate()
    }
    this.committed = {
      // The edges come back at once, and learn what both have in common.
      branch: () => {
        for (const { socket } of this.#lines.values()) socket.close(closeCodes.shuttingDown)
      },
      entries: (all) => {
        const written = all.map(({ channelNo, text }) => ({ channelNo, isUrgent: text.includes(urgentSign) }))
        for (const { follower } of lines())
          for (const { channelNo, isUrgent } of written) follower.written(channelNo, isUrgent)
      },
      marks: (all) => {
        for (const { follower } of lines()) for (const { marks } of all) follower.moved(marks)
      },
      node: () => this.#relays.changed(),
      edge: () => {
        this.#relays.look()
        for (const { line } of this.#lines.values()) if (line.follower.edge === undefined) line.remove()
        if (this.#copies.isOver((id) => options.directory.edges.has(id))) options.alerts.clear('edge-copy')
      },
      // One that begins ends nobody's right to speak, and thousands may begin at once.
      session: (ids) => {
        if (ids.some((id) => !options.directory.sessions.has(id))) revalidate()
      },
      device: revalidate,
      person: revalidate,
      // Their people's channels may be new to an edge node.
      group: () => {
        for (const { follower } of lines()) follower.rescope()
      },
      setting: (keys) => {
        revalidate()
        if (keys.includes(caSetting)) this.#relays.changed()
      },
      any: () => {
        for (const line of lines()) line.wake()
      },
    }
  }

  /** A node that was killed could not say that its lines were cut. */
  start(): void {
    const node = this.#o.folder.identity.nodeId
    for (const { id, node: followed, version, remote } of this.#o.directory.edges.values())
      if (followed === node) void this.#met({ id, node, isOpen: false, version, remote })
  }

  stop(): void {
    this.#relays.stop()
    for (const { socket } of this.#lines.values()) socket.close(closeCodes.shuttingDown)
  }

  /** Ids of the sessions that are in use at edge nodes which follow this node. */
  *openSessions(): Iterable<string> {
    for (const { line } of this.#lines.values()) yield* line.speakers.open()
  }

  list(): EdgeView[] {
    return [...this.#o.directory.edges.values()]
      .toSorted((a, b) => a.name.localeCompare(b.name))
      .map((edge) => this.#view(edge))
  }

  former(): FormerEdgeView[] {
    return this.#o.db
      .prepare('SELECT id, name, removedAt, trustedAt, lostAt FROM former_edge ORDER BY removedAt DESC')
      .all() as FormerEdgeView[]
  }

  cost(value: Parameters<EdgesApi['cost']>[0]): EdgeCost {
    const { directory, clock } = this.#o
    return costOf(scopeOf(value, directory), { directory, feed: this.#feed, now: clock.now() })
  }

  async invite(
    { minutes, isNumbered, ...value }: EdgeInvite,
    caller: Caller,
  ): Promise<{ id: string; code: string; expiresAt: number }> {
    const name = isNumbered ? await this.#freeName(value.name, caller) : value.name
    const secret = newSecret()
    const id = newId('e')
    const expiresAt = await this.#o.proposer.propose('edge.invite', callerActor(caller), {
      ...value,
      ...(isNumbered && { isGateway: true }),
      name,
      id,
      hash: secretHash(secret),
      lifeMs: minutes * minuteMs,
    })
    const { members, caFingerprint } = this.#o.facility()
    // Elsewhere that is another machine.
    const away = members.filter(({ address }) => address !== 'localhost')
    const code = encodeEdgeCode({ members: away.length > 0 ? away : members, caFingerprint, secret })
    return { id, code, expiresAt: Number(expiresAt) }
  }

  /** The first number that no gateway has, or that of one which has been away for long. */
  async #freeName(name: string, caller: Caller): Promise<string> {
    const { directory, clock, proposer } = this.#o
    const since = clock.now() - goneMs
    for (let n = 1; ; n++) {
      const wanted = `${name}-${n}`
      const edge = [...directory.edges.values()].find((each) => each.name === wanted)
      if (edge === undefined) return wanted
      const { state } = this.#view(edge)
      if (!edge.isGateway || state === 'connected' || Math.max(edge.createdAt, edge.metAt ?? 0) > since)
        continue
      await proposer.propose('edge.remove', callerActor(caller), { id: edge.id, isLost: false })
      return wanted
    }
  }

  async join(value: EdgeJoin, { remote }: Origin): Promise<EdgeAdmission> {
    const { directory, proposer } = this.#o
    const { secret, key, version, addresses } = value
    const hash = secretHash(secret)
    const { certificate, ca } = await this.#certify(value, await this.#invited(hash))
    const names = addresses.filter((name) => !isOwnMachine.test(name))
    const edgeId = String(
      await proposer.propose('edge.join', { ...systemActor, remote }, { hash, key, version, names }),
    )
    return {
      edgeId,
      ca,
      facility: directory.setting('facility', ''),
      // With a certificate a relay could open what it hands on.
      own: directory.edges.get(edgeId)?.isRelay
        ? null
        : { certificate, courierKey: this.#courierKey(edgeId) },
    }
  }

  /** Who guesses at codes costs no certificate, and nothing in the log. @throws HoldfastError `wrong-code` */
  async #invited(hash: string): Promise<string> {
    const { db, sessions } = this.#o
    const find = () =>
      db.prepare('SELECT id FROM edge WHERE hash = ?').pluck().get(hash) as string | undefined
    let edge = find()
    // Another node may have invited it a moment ago.
    if (edge === undefined) {
      await sessions.newest()
      edge = find()
    }
    if (edge === undefined)
      throw new HoldfastError('wrong-code', 'This invitation is not valid. Create a new one.')
    return edge
  }

  async #certify(value: EdgeCertify, edge: string): Promise<Omit<EdgeCertificate, 'courierKey'>> {
    const { folder, directory, config, clock, renewed } = this.#o
    await renewed()
    const issued = await edgeCertificates({ folder, directory, config, edge, value, nowMs: clock.now() })
    return { ca: folder.trust.authority.certificate, ...issued }
  }

  async line(value: EdgeLineChange, caller: Caller): Promise<void> {
    await this.#o.proposer.propose('edge.line', callerActor(caller), value)
  }

  async remove(value: EdgeRemove, caller: Caller): Promise<{ marked: number }> {
    return { marked: Number(await this.#o.proposer.propose('edge.remove', callerActor(caller), value)) }
  }

  /**
   * Serves an edge node by frames that were carried here, as over a line.
   * @throws HoldfastError `forbidden` when it is none of the facility's
   */
  async *carried(edgeId: string, frames: AsyncGenerator<unknown>): AsyncGenerator<StateFrame> {
    const { place } = placeSchema.parse((await frames.next()).value)
    await this.#catchUp()
    const edge = this.#o.directory.edges.get(edgeId)
    async function* said(): AsyncGenerator<EdgeFrame> {
      for await (const frame of frames) yield spoken.parse(frame) as EdgeFrame
    }
    if (edge === undefined) {
      yield* returnQueueOfRemoved(
        forwardedWritesFor(this.#o, this.#former(edgeId), { remote: 'courier', isRemoved: true }),
        said(),
      )
      return
    }
    if (edge.key === null || edge.isRelay) throw notOurs()
    const socket = new CourierSocket()
    const usage = new LinkUsage(this.#o.clock, () => lineSettings.parse({}))
    const { line } = this.#open(socket, edge, { remote: 'courier', wire: socket, usage })
    // There it hears of what is committed meanwhile.
    const key = `courier ${edge.id}`
    this.#lines.set(key, { line, socket })
    try {
      yield* carry({ line, socket }, { place, said: said(), index: this.#o.log.index })
    } finally {
      this.#lines.delete(key)
      socket.terminate()
    }
  }

  /** A node that is behind would take from an edge node what it lacks itself. @throws when it cannot be sure to have the newest */
  async #catchUp(): Promise<void> {
    const reason = this.#o.readOnly()
    if (reason !== null) throw noChanges(reason)
    await this.#o.log.readIndex()
  }

  async #follow({ socket, edge, version, remote, wire, place }: AuthenticatedLink): Promise<void> {
    const { directory, log, logger, clock, alerts, folder, presence, typing, topology } = this.#o
    // Through these, people read what a node has also while it takes no changes.
    if (!edge.isRelay && !edge.isGateway) await this.#catchUp()
    else if (place.index > log.index) await log.readIndex()
    if (socket.readyState !== socket.OPEN) return
    // It may have been removed since it showed its key: a removal finds only the lines that are open.
    if (!directory.edges.has(edge.id)) throw notKnown()
    const node = folder.identity.nodeId
    const met = (isOpen: boolean) => this.#met({ id: edge.id, node, isOpen, version, remote })
    if (edge.isRelay) {
      void met(true)
      this.#relays.open(edge.id, socket, () => directory.edges.has(edge.id) && void met(false))
      return
    }
    const usage = this.#usage.get(edge.id) ?? new LinkUsage(clock, () => this.#settings(edge.id))
    this.#usage.set(edge.id, usage)
    const { line, streams } = this.#open(socket, edge, { remote, wire, usage })
    const older = this.#lines.get(edge.id)
    this.#lines.set(edge.id, { line, socket })
    older?.socket.terminate()
    if (older !== undefined && this.#copies.replaced(edge.id, clock.monotonic()))
      alerts.raise(
        'alert',
        'edge-copy',
        `Two machines are running as the edge node ${edge.name}; one is a copy. No data is lost, but both are slow. Stop one, remove ${edge.name}, and join the other again.`,
      )
    const delayMs = watchLink(socket, clock)
    leaveReadOnly(socket, edge, this.#o.readOnly)
    socket.on('message', (data, isBinary) => {
      if (isBinary) {
        if (!streams.receive(data as Buffer)) socket.terminate()
        return
      }
      const frame = parseEdgeFrame(String(data))
      if (frame === null) socket.terminate()
      else if (frame.t === 'tell') told(this.#o, { edge, follower: line.follower }, frame)
      else line.receive(frame)
    })
    socket.once('close', () => {
      if (this.#lines.get(edge.id)?.socket !== socket) return
      this.#lines.delete(edge.id)
      presence.unfollow(edge.id)
      typing.edges.delete(edge.id)
      topology.unfollow(edge.id)
      if (directory.edges.has(edge.id)) void met(false)
    })
    logger.info({ edge: edge.name, remote, index: place.index }, 'edge node connected')
    line.begin(place)
    this.#o.edgeCalls.attach(edge.id, { version, line, socket })
    presence.follow(edge.id, (payload) => line.tell(presenceKind, payload))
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
    const { proposer, logger } = this.#o
    return proposer
      .propose('edge.met', systemActor, line)
      .catch((error: Error) => logger.debug({ err: error }, "could not record an edge node's link state"))
  }

  #open(
    socket: EdgeSocket,
    edge: EdgeRecord,
    { remote, wire, usage }: { remote: string; wire: Wire; usage: LinkUsage },
  ): { line: EdgeLink; streams: LinkStreams } {
    const { log, clock, logger, serve, files } = this.#o
    const follower = new Replicator({
      ...this.#o,
      edgeId: edge.id,
      feed: this.#feed,
      isTextUsedUp: () => usage.isUsedUp('text'),
      onLost: (lost) => this.#o.lost?.heardOfEdge(lost),
    })
    const site: SiteLink = {
      ...{ edgeId: edge.id, remote, usage },
      hasChannel: (no) => follower.has(no),
      authorOf: (write) => speakers.authorOf(write),
    }
    const streams = new LinkStreams({
      wake: () => line.wake(),
      opened: (stream, { from, isOwn }) =>
        isOwn && files && !edge.isGateway
          ? files.serve(stream, site)
          : serve(stream, throughEdge(from, { remote, name: edge.name })),
    })
    const speakers = forwardedWritesFor(this.#o, edge, {
      remote,
      isGateway: edge.isGateway,
      has: (no) => follower.has(no),
      firstHead: (no) => follower.firstHeads.get(no),
    })
    const certify = async (value: EdgeCertify) => ({
      ...(await this.#certify(value, edge.id)),
      courierKey: this.#courierKey(edge.id),
    })
    const line = new EdgeLink({
      socket,
      wire,
      streams,
      usage,
      clock,
      settings: () => this.#settings(edge.id),
      follower,
      speakers,
      log,
      logger,
      certify,
    })
    return { line, streams }
  }

  /** @throws HoldfastError `forbidden` when there never was such an edge node, or long ago */
  #former(id: string): Pick<EdgeRecord, 'id' | 'no' | 'name'> {
    const row = this.#o.db.prepare('SELECT id, no, name FROM former_edge WHERE id = ?').get(id)
    if (row === undefined) throw notOurs()
    return row as Pick<EdgeRecord, 'id' | 'no' | 'name'>
  }

  #settings(edgeId: string): LineSettings {
    return this.#o.directory.edges.get(edgeId)?.line ?? lineSettings.parse({})
  }

  /** PEM of every authority that the certificate of a node may be of. */
  #authorities(): string {
    const { folder, directory } = this.#o
    return folder.trust.authority.certificate + (caChangeOf(directory)?.certificate ?? '')
  }

  #courierKey(edgeId: string): string {
    return courierKey(issuerOf(this.#o.folder.trust.authority).key, edgeId).toString('base64url')
  }

  #view(edge: EdgeRecord): EdgeView {
    const { directory, folder } = this.#o
    // A node that ended cannot say that its lines did.
    const isOpen =
      edge.node === folder.identity.nodeId
        ? this.#lines.has(edge.id) || this.#relays.has(edge.id)
        : edge.node !== null && directory.nodes.has(edge.node)
    return edgeView(edge, directory, { isOpen, usage: this.#usage.get(edge.id) })
  }
}
