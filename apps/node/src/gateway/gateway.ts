/**
 * The server side of the client protocol (docs/reference/client-protocol.md):
 * 1 hello with a nonce · 2 auth, checked against session and device · 3 ready with the person's channels · 4 sync, pages of
 * what was missed · 5 send, edit, delete → one command each → ack · 6 entries as they are committed.
 */

import { shares } from '@holdfast/api/contract/budgets'
import { errorFrame, HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes, protocolVersion, type ServerFrame } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { internalErrorCloseCode } from '@holdfast/api/contract/protocol'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { RawData, WebSocket } from 'ws'
import type { Listeners } from '../data/changes.ts'
import type { Part, Status } from '../data/part.ts'
import type { RemoteCore } from '../data/standing.ts'
import type { Clock } from '../platform/clock.ts'
import { ErrorBoundary } from '../platform/error-boundary.ts'
import { Job } from '../platform/jobs/job.ts'
import type { Logger } from '../platform/logger.ts'
import type { Metrics } from '../platform/metrics.ts'
import { randomToken } from '../platform/random.ts'
import { wording } from '../platform/texts.ts'
import type { TimeSlices } from '../platform/time-slices.ts'
import type { Heartbeats } from '../services/alarms/heartbeats/heartbeats.ts'
import type { SecurityEvents } from '../services/audit/security-events.ts'
import type { Presence } from '../services/devices/presence/presence.ts'
import { everyone, revalidationListeners } from '../services/identity/auth/revalidation.ts'
import type { SessionGuard } from '../services/identity/auth/session-guard.ts'
import type { Budgets } from '../services/messaging/budgets/budgets.ts'
import type { ChannelViews } from '../services/messaging/channels/channel-views.ts'
import type { Directory } from '../state/directory.ts'
import { tellMembership, tellReceipt, tellRewrites } from './channel-frames.ts'
import { ClientFrames } from './client-frames.ts'
import { Connection, type SocketMeta, textFrame } from './connection.ts'
import { lineNotice, queuedEntryListeners, tellPending } from './core-link-notices.ts'
import { FanOut } from './fan-out.ts'
import { type Frames, frameId, parseFrames } from './frames.ts'
import { Pace } from './pace.ts'
import { PresenceFeed } from './presence-feed.ts'
import { Replies } from './replies.ts'

/** How often timeouts, silent and lagging connections are looked at. */
const sweepMs = 1000
/** Bad frames after which a connection is closed. */
const maxFaults = 20

export interface GatewayOptions {
  node: { id: string; name: string; version: string }
  directory: Directory
  sessions: SessionGuard
  presence: Presence
  channelViews: ChannelViews
  heartbeats: Pick<Heartbeats, 'heard'>
  metrics: Metrics
  clock: Clock
  logger: Logger
  /** Why no client may come in, or go on; null: they may. */
  closed: () => Text | null
  /** Addresses of all members of the cluster, `https://host:port`; empty where there is none. */
  nodes: (host?: string) => string[]
  /** Why nothing can be changed now; null: it can. */
  readOnly: () => Text | null
  /** Of an edge node: home. */
  remoteCore: RemoteCore | null
  budgets: Budgets
  slices: TimeSlices
  frames: Frames
  security: SecurityEvents
}

export class Gateway implements Part {
  readonly name = 'gateway'
  readonly committed: Listeners
  readonly fanOut: FanOut
  readonly connections = new Set<Connection>()
  private readonly options: GatewayOptions
  private readonly bySocket = new WeakMap<WebSocket, Connection>()
  readonly replies: Replies
  readonly pace: Pace
  private readonly clientFrames: ClientFrames
  private readonly presenceFeed: PresenceFeed
  /** Entries that wait for the core, as the clients know. */
  private toldWaiting = 0
  private isStopped = false
  private readonly dropListeners: ((connection: Connection) => void)[] = []
  readonly jobs = [new Job({ name: 'client-timeouts', everyMs: sweepMs, run: () => this.sweep() })]

  constructor(options: GatewayOptions) {
    this.options = options
    this.fanOut = new FanOut(options.directory, options.slices)
    this.pace = new Pace({ budgets: options.budgets, fanOut: this.fanOut })
    this.clientFrames = new ClientFrames(options)
    this.replies = new Replies(this.fanOut)
    this.presenceFeed = new PresenceFeed({ ...options, pace: this.pace })
    const audience = { ...options, fanOut: this.fanOut, replies: this.replies }
    this.committed = {
      branch: () => this.otherTimeline(),
      // Before the entries, like every other change that can end a session.
      setting: (keys) => {
        if (keys.includes('policy')) this.revalidate()
      },
      channel: (all) => {
        for (const { id, members } of all) tellMembership(audience, id, members)
      },
      provisionalEnded: (all) => this.fanOut.endProvisional(all),
      entries: (all) => {
        for (const entries of all) this.fanOut.entries(entries)
      },
      messages: (ranges) => tellRewrites(audience, ranges),
      marks: (all) => {
        for (const { marks: receipts } of all) for (const mark of receipts) tellReceipt(audience, mark)
      },
      ...queuedEntryListeners(audience),
      // Entries and acknowledgements leave together.
      any: () => this.replies.flush(),
      ...revalidationListeners(options.directory, (isAffected) => this.revalidate(isAffected)),
    }
  }

  start(): void {
    this.options.presence.onChange((people) => this.presenceFeed.changed(people, this.connections))
  }

  stop(): void {
    this.isStopped = true
    this.pace.stop()
    this.fanOut.stop()
    for (const connection of this.connections)
      this.close(connection, closeCodes.shuttingDown, 'the node is stopping')
  }

  /** Disconnects all clients, so that they connect to another node, or to this one again later. */
  drain(reason: Text): void {
    for (const connection of this.connections) this.shutOut(connection, reason)
  }

  private shutOut(connection: Connection, reason: Text): void {
    connection.sendText(refusalText(reason))
    this.close(connection, closeCodes.shuttingDown, inEnglish(reason))
  }

  /** Takes over an upgraded WebSocket. */
  accept(socket: WebSocket, meta: SocketMeta): void {
    const { clock, node, directory, closed } = this.options
    const why = closed()
    if (why !== null) {
      socket.send(refusalText(why))
      socket.close(closeCodes.shuttingDown)
      return
    }
    if (this.connections.size >= limits.connections) {
      socket.close(closeCodes.tooMany, 'this node has reached its connection limit')
      return
    }
    const connection = new Connection(socket, meta, { now: clock.monotonic(), nonce: randomToken(18) })
    this.connections.add(connection)
    this.bySocket.set(socket, connection)
    const gateway = this
    socket.on('message', function (this: WebSocket, data, isBinary) {
      gateway.receive(this, data, isBinary)
    })
    socket.on('close', function (this: WebSocket) {
      gateway.forget(this)
    })
    // ws reports frames against RFC 6455 and over-long ones here and closes by itself.
    socket.on('error', ignore)
    socket.on('pong', function (this: WebSocket) {
      gateway.heard(this)
    })
    const facility = directory.settings.get('facility')
    connection.send({
      t: 'hello',
      protocol: protocolVersion,
      node: node.id,
      nodeName: node.name,
      facility,
      nonce: connection.nonce,
      version: node.version,
      queries: true,
      at: clock.now(),
    })
  }

  /** Calls the listener when an authenticated connection ends. */
  onDrop(listener: (connection: Connection) => void): void {
    this.dropListeners.push(listener)
  }

  /** Ids of the sessions that have connections. */
  *openSessions(): Iterable<string> {
    for (const { sessionId } of this.connections) if (sessionId !== '') yield sessionId
  }

  status(): Pick<Status, 'connections' | 'deliveries'> {
    return { connections: this.connections.size, deliveries: this.fanOut.deliveries }
  }

  /**
   * Another timeline, as at an edge node when the core has restarted. Clients continue, if all that they can have is on it. Otherwise they come back
   * at once, and learn what both have in common.
   */
  private otherTimeline(): void {
    const { channelViews } = this.options
    const timeline = channelViews.timeline()
    const others = [...this.connections].filter((each) => each.personNo !== 0 && each.timeline !== timeline)
    const isWhole = others.length > 0 && others.every((each) => channelViews.keeps(each.timeline))
    if (!isWhole) this.fanOut.forget()
    for (const connection of others)
      if (isWhole) {
        connection.timeline = timeline
        connection.send({ t: 'branch', branch: timeline })
      } else this.close(connection, closeCodes.shuttingDown, 'the timeline changed')
  }

  /** Closes every connection that is not to go on as it is; at once, because a revocation must take effect within a second. */
  private revalidate(isAffected = everyone): void {
    for (const connection of this.connections) {
      if (connection.personNo === 0 || !isAffected(connection)) continue
      const verdict = this.options.sessions.judge(connection)
      if (verdict === null) continue
      const { message } = verdict.error
      if (!verdict.mayReturn) connection.send({ ...errorFrame(verdict.error), fatal: true })
      this.close(connection, verdict.mayReturn ? closeCodes.shuttingDown : closeCodes.revoked, message)
    }
  }

  /** Addresses that a client can go on at. */
  nodesFor(host: string | undefined): string[] {
    return this.options.nodes(host)
  }

  /** Why nothing can be stored now; null: it can. */
  get readOnly(): Text | null {
    return this.options.readOnly()
  }

  /** A notice for everybody, such as a full disk. */
  broadcast(frame: ServerFrame): void {
    const shared = textFrame(JSON.stringify(frame))
    for (const connection of this.connections) if (connection.personNo !== 0) connection.sendFrame(shared)
  }

  /** After a successful auth frame. */
  ready(connection: Connection, frame: Extract<ServerFrame, { t: 'ready' }>): void {
    connection.admit()
    this.fanOut.add(connection)
    this.options.presence.connected(connection)
    connection.send(frame)
    connection.probe?.ask(this.options.clock.monotonic())
    this.pace.joined(connection)
    const { readOnly } = this
    if (readOnly !== null)
      connection.send({ t: 'notice', level: 'alert', code: 'quorum', ...wording(readOnly) })
    const { remoteCore } = this.options
    if (remoteCore !== null && !remoteCore.state.isLive) connection.send(lineNotice(remoteCore.state))
    // What the client asks for is answered behind it.
    if (remoteCore !== null && remoteCore.state.waiting > 0)
      connection.lastRead = tellPending(connection, remoteCore, this.options.directory).catch(
        (error: unknown) => this.boundaryOf(connection).fail(error),
      )
  }

  get remoteCore(): RemoteCore | null {
    return this.options.remoteCore
  }

  /** The line of this edge node was cut, or is back, or something more waits for it. */
  lineChanged(): void {
    const { remoteCore } = this.options
    if (remoteCore === null) return
    this.toldWaiting = remoteCore.state.waiting
    this.broadcast(lineNotice(remoteCore.state))
  }

  close(connection: Connection, code: number, reason: string): void {
    if (connection.closed) return
    connection.flush()
    connection.isSentAway = true
    // A close reason holds at most 123 bytes (RFC 6455 section 5.5).
    connection.socket.close(code, reason.slice(0, 40))
    this.drop(connection)
  }

  /** An unexpected error closes only this connection, after answering the frame `id`. The client reconnects. */
  boundaryOf(connection: Connection, id?: number | string): ErrorBoundary {
    const context = { transport: 'client', remote: connection.meta.remote, person: connection.personId }
    return new ErrorBoundary(this.options.logger, context, () => {
      const error = new HoldfastError('internal', 'Internal error. See the node log.')
      connection.isSentAway = true
      if (!connection.closed) this.replies.fail(connection, error, id)
      this.close(connection, internalErrorCloseCode, error.message)
    })
  }

  private receive(socket: WebSocket, data: RawData, isBinary: boolean): void {
    const connection = this.bySocket.get(socket)
    if (connection === undefined || connection.closed) return
    this.boundaryOf(connection).run(() => this.read(connection, data, isBinary))
  }

  private read(connection: Connection, data: RawData, isBinary: boolean): void {
    connection.lastHeardAt = this.options.clock.monotonic()
    connection.pinged = false
    connection.probe?.heard(connection.lastHeardAt)
    const why = this.options.closed()
    if (why !== null) {
      this.shutOut(connection, why)
      return
    }
    const frames = parseFrames(data, isBinary)
    if (frames instanceof HoldfastError) {
      this.replies.fail(connection, frames)
      this.close(connection, closeCodes.badFrame, frames.message)
      return
    }
    connection.holdWhileFull()
    if (connection.personNo === 0) {
      connection.openFrames += frames.length
      if (connection.openFrames > shares.openFrames.atOnce) {
        this.close(connection, closeCodes.tooMany, 'too many frames before auth')
        return
      }
    } else this.pace.received(connection, frames.length, (data as Buffer).length)
    this.carryOut(connection, frames)
  }

  /** Handles the frames of one message, in slices; the next message is read when all of them have been handled. */
  private carryOut(connection: Connection, frames: readonly unknown[]): void {
    let isHeld = false
    let isOver = false
    const { personId, meta } = connection
    // Later slices run outside the boundary of `receive`, and an error must not unwind through the queue that other connections share.
    const handle = (frame: unknown) => {
      const boundary = this.boundaryOf(connection, frameId(frame))
      boundary.run(() => this.handle(connection, frame, boundary))
    }
    this.options.slices.each(personId || meta.remote, frames, handle, {
      rest: () => (personId && !connection.isSentAway ? this.options.budgets.step(personId, 'frame') : 0),
      done: () => {
        isOver = true
        if (connection.wantsPresence)
          this.boundaryOf(connection).run(() => this.presenceFeed.send(connection))
        if (isHeld) connection.release()
      },
    })
    if (isOver) return
    isHeld = true
    connection.hold()
  }

  private handle(connection: Connection, frame: unknown, boundary: ErrorBoundary): void {
    // What somebody sent before they left is carried out, for as long as their connection would have been left open.
    if (connection.closed)
      connection.isSentAway ||= this.isStopped || this.options.sessions.judge(connection) !== null
    if (connection.isSentAway) return
    const fault = this.clientFrames.handle(connection, frame, boundary)
    if (fault === null || connection.closed) return
    this.replies.fail(connection, fault.error, fault.id)
    if (!fault.counts) return
    connection.faults += 1
    if (connection.faults > maxFaults) this.close(connection, closeCodes.badFrame, 'too many bad frames')
  }

  private heard(socket: WebSocket): void {
    const connection = this.bySocket.get(socket)
    if (connection === undefined) return
    connection.lastHeardAt = this.options.clock.monotonic()
    connection.pinged = false
  }

  private forget(socket: WebSocket): void {
    const connection = this.bySocket.get(socket)
    if (connection !== undefined) this.drop(connection)
  }

  private drop(connection: Connection): void {
    if (connection.closed) return
    connection.closed = true
    this.connections.delete(connection)
    this.replies.forget(connection)
    if (connection.personNo === 0) return
    this.pace.left(connection)
    this.fanOut.remove(connection)
    this.options.presence.disconnected(connection)
    for (const listener of this.dropListeners) listener(connection)
  }

  /** Closes connections that did not authenticate or fell silent, and resyncs lagging ones once they have drained. */
  private sweep(): void {
    const { clock, remoteCore } = this.options
    const now = clock.monotonic()
    if (remoteCore !== null && !remoteCore.state.isLive && remoteCore.state.waiting !== this.toldWaiting)
      this.lineChanged()
    for (const connection of this.connections) {
      if (connection.personNo === 0 && now - connection.openedAt > limits.authTimeoutMs) {
        this.close(connection, closeCodes.authTimeout, 'authentication timed out')
      } else if (now - connection.lastHeardAt > limits.silenceMs * 2) {
        connection.socket.terminate()
        this.drop(connection)
      } else if (now - connection.lastHeardAt > limits.silenceMs && !connection.pinged) {
        connection.pinged = true
        connection.socket.ping()
      }
      if (!connection.closed && connection.probe?.check(now)) this.options.presence.changed(connection)
      if (connection.lagging && connection.socket.bufferedAmount < limits.connectionQueueBytes / 4) {
        connection.lagging = false
        connection.send({
          t: 'resync',
          reason: 'This connection was too slow and missed entries. Sync to fetch them.',
        })
        if (connection.watchesPresence) this.presenceFeed.send(connection)
      }
      if (connection.faults > 0 && now % 60_000 < sweepMs) connection.faults -= 1
    }
  }
}

/** What a client is told by a node that serves nobody: another one may. */
function refusalText(reason: Text): string {
  return JSON.stringify({
    ...errorFrame(new HoldfastError('no-quorum', reason)),
    fatal: true,
  } satisfies ServerFrame)
}

function ignore(): void {}
