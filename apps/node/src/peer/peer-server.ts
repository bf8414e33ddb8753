/**
 * The side of the peer link that is asked: HTTPS with certificates on both sides. Each request is judged in this order:
 * 1 a certificate that names a node · 2 the same generation of the cluster, else 409 · 3 a member today, with the key that its
 * row pins, else 403 · 4 a version that is not too old, else 409 · 5 not more at once than bounded, else 429 · 6 the route.
 * What a request says is never acted on before.
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer, type Server } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import type { TLSSocket } from 'node:tls'
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import type { Text } from '@holdfast/api/contract/text-fields'
import { type WebSocket, WebSocketServer } from 'ws'
import { ErrorBoundary } from '../platform/error-boundary.ts'
import type { Logger } from '../platform/logger.ts'
import { lru } from '../platform/lru.ts'
import { parseJson } from '../platform/parse-json.ts'
import { peerBounds } from './bounds.ts'
import { PeerListenError } from './errors.ts'
import {
  callSchema,
  generationHeader,
  notMemberHeader,
  parseGeneration,
  parseRevision,
  peerPaths,
  refusalBody,
  wantedRevisionHeader,
} from './peer-protocol.ts'
import {
  isNode,
  type PeerMaterial,
  type PinnedNode,
  peerContext,
  type ShownIdentity,
  shownBy,
} from './peer-tls.ts'
import { type SnapshotSource, sendSnapshot } from './snapshot-sender.ts'
import { boundStrangers } from './strangers.ts'

export interface PeerCaller {
  nodeId: string
  name: string
}

/** An operation that another member may call. A HoldfastError reaches the caller with its code and message. */
export type PeerCall = (payload: unknown, from: PeerCaller) => Promise<unknown>

/** Bytes that another member reads as they come; null: there are none under what it asks for. */
export type PeerStream = (question: URLSearchParams) => Promise<AsyncIterable<Uint8Array> | null>

export interface KnownMember extends PinnedNode {
  name: string
}

export interface PeerServerOptions {
  /** Address to listen on; `::` is every address. */
  host: string
  /** 0 takes any free port. */
  port: number
  material: () => PeerMaterial
  /** This node's generation of the cluster; read for each request. */
  generation: () => string
  /** A member of today, or null. Asked for every request, and once a second for what is under way. */
  memberOf: (nodeId: string) => KnownMember | null
  /** Why a member's version is refused; null: it is not. */
  whyTooOld: (nodeId: string) => string | null
  /** Index of the state by which `memberOf` answers. */
  index: () => number
  /** Answers `status` as JSON. */
  status: () => unknown
  calls: Readonly<Record<string, PeerCall>>
  streams: Readonly<Record<string, PeerStream>>
  snapshots: SnapshotSource
  /** Why this node's state is not to be copied, in one line; null: it may be. */
  notReady: () => Text | null
  /** Takes over the channel that a member opened. */
  acceptChannel: (socket: WebSocket, from: PeerCaller) => void
  logger: Logger
  /** A reader of a snapshot that takes nothing for so long is cut. */
  snapshotStallMs?: number
}

/** What was refused since the start. */
export interface PeerRefusals {
  /** No certificate that names a node. */
  handshakes: number
  notMembers: number
  generations: number
  busy: number
}

interface Judged {
  caller: PeerCaller
  shown: ShownIdentity
}
interface Held {
  shown: ShownIdentity
  cut: () => void
}
interface Refused {
  status: number
  error: HoldfastError
  headers: Record<string, string>
}

const everyIpv4 = '0.0.0.0'
/** A body over the bound is read to its end if it is not over this multiple. */
const discardFactor = 8
/** Closing of a WebSocket by an endpoint that goes away (RFC 6455, section 7.4.1). */
const goingAway = 1001

export class PeerServer implements AsyncDisposable {
  readonly refused: PeerRefusals = { handshakes: 0, notMembers: 0, generations: 0, busy: 0 }
  readonly #options: PeerServerOptions
  /** By node id: each request and channel that is under way, and how to cut it. */
  readonly #held = new Map<string, Set<Held>>()
  readonly #channels = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    maxPayload: peerBounds.frameBytes,
  })
  readonly #sockets = new Set<Duplex>()
  readonly #loggedAt = lru<string, number>(peerBounds.connections)
  #server: Server | null = null
  #stopping = false
  #generation = ''

  constructor(options: PeerServerOptions) {
    this.#options = options
  }

  /**
   * Listens.
   * @throws PeerListenError
   */
  async start(): Promise<{ port: number }> {
    const { host, port, material } = this.#options
    const server = createServer({
      ...peerContext(material()),
      requestCert: true,
      // `isNode` decides: a member that was away comes with a certificate of an authority that was replaced.
      rejectUnauthorized: false,
      ALPNProtocols: ['http/1.1'],
      handshakeTimeout: peerBounds.handshakeMs,
      headersTimeout: peerBounds.handshakeMs,
      requestTimeout: peerBounds.requestMs,
      keepAliveTimeout: peerBounds.serverKeepAliveMs,
      connectionsCheckingInterval: peerBounds.tickMs,
      maxHeaderSize: peerBounds.headerBytes,
    })
    server.maxHeadersCount = peerBounds.headersCount
    server.maxConnections = peerBounds.connections
    server.on('connection', (socket) => {
      this.#sockets.add(socket)
      socket.once('close', () => this.#sockets.delete(socket))
    })
    server.prependListener('secureConnection', (socket) => {
      // Who shows no node's certificate is not even read.
      if (shownBy(socket) !== null) return
      this.#handshakeFailed(new Error('it presented no node certificate'), socket)
      socket.destroy()
    })
    boundStrangers(server, (socket) => this.#isMember(shownBy(socket)))
    server.on('tlsClientError', (error, socket) => this.#handshakeFailed(error, socket))
    const boundaryOf = ({ socket }: IncomingMessage) =>
      new ErrorBoundary(this.#options.logger, { transport: 'peer request' }, () => socket.destroy())
    server.on('request', (request, response) =>
      boundaryOf(request).run(() => this.#handle(request, response)),
    )
    server.on('upgrade', (request, socket, head) =>
      boundaryOf(request).run(() => this.#upgrade(request, socket, head)),
    )
    await listen(server, host, port)
    server.on('error', (error) => this.#options.logger.error({ err: error }, 'the peer server failed'))
    this.#server = server
    this.#generation = this.#options.generation()
    return { port: (server.address() as AddressInfo).port }
  }

  /** Takes renewed certificates for connections from now on. Throws when they cannot be used; the old ones stay. */
  reload(): void {
    this.#server?.setSecureContext(peerContext(this.#options.material()))
  }

  /**
   * Cuts what is under way for nodes that are members no longer or too old, and everything when this node's generation has
   * changed. It also happens at an interval.
   */
  recheck(): void {
    const generation = this.#options.generation()
    const sameGeneration = generation === this.#generation
    this.#generation = generation
    for (const [nodeId, held] of this.#held) {
      const isRefused = !sameGeneration || this.#options.whyTooOld(nodeId) !== null
      for (const { shown, cut } of [...held]) if (isRefused || !this.#isMember(shown)) cut()
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping = true
    const server = this.#server
    this.#server = null
    if (server === null) return
    const closed = new Promise<void>((resolve) => server.close(() => resolve()))
    for (const socket of this.#channels.clients) socket.close(goingAway, 'the node is stopping')
    for (let waited = 0; this.#sockets.size > 0 && waited < peerBounds.shutdownMs; waited += 20) {
      server.closeIdleConnections()
      await sleep(20)
    }
    for (const socket of this.#sockets) socket.destroy()
    await closed
  }

  #isMember(shown: ShownIdentity | null): boolean {
    if (shown === null) return false
    const member = this.#options.memberOf(shown.nodeId)
    return member !== null && isNode(shown, member)
  }

  #judge(request: IncomingMessage): Judged | Refused {
    const { generation, memberOf, index } = this.#options
    if (this.#stopping) return refusal(503, 'shutting-down', 'This node is shutting down.')
    const shown = shownBy(request.socket as TLSSocket)
    if (shown === null) return refusal(403, 'forbidden', 'The certificate does not identify a node.')
    const { nodeId } = shown
    const theirs = parseGeneration(request.headers[generationHeader])
    if (theirs !== generation()) {
      this.refused.generations += 1
      this.#log(nodeId, `it belongs to generation ${theirs || '(none)'} of the cluster`)
      return refusal(409, 'conflict', 'This node belongs to another generation of the cluster.')
    }
    const member = memberOf(nodeId)
    if (member === null || !isNode(shown, member)) {
      this.refused.notMembers += 1
      this.#log(
        nodeId,
        member === null ? 'it is not a member of the cluster' : 'its key does not match its registered key',
      )
      const message = `Node ${nodeId} is not a member of this cluster.`
      return refusal(403, 'forbidden', message, { [notMemberHeader]: String(index()) })
    }
    const tooOld = this.#options.whyTooOld(nodeId)
    if (tooOld !== null) return refusal(409, 'conflict', tooOld)
    if ((this.#held.get(nodeId)?.size ?? 0) >= peerBounds.requestsPerMember) {
      this.refused.busy += 1
      const most = peerBounds.requestsPerMember
      return refusal(429, 'busy', `A member may have at most ${most} concurrent requests.`)
    }
    return { caller: { nodeId, name: member.name }, shown }
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    response.setHeader(generationHeader, this.#options.generation())
    const judged = this.#judge(request)
    if ('error' in judged) {
      refuse(response, judged.error, judged)
      return
    }
    const { caller, shown } = judged
    const release = this.#hold(shown, () => response.destroy())
    // A caller that goes away in the middle of its own request is no fault of this node.
    response.on('error', ignore)
    try {
      await this.#route(request, response, caller)
    } catch (error) {
      if (response.headersSent) response.destroy()
      else refuse(response, this.#asRefusal(error, request.url ?? ''))
    } finally {
      release()
    }
  }

  async #route(request: IncomingMessage, response: ServerResponse, caller: PeerCaller): Promise<void> {
    const { status, snapshots, generation, snapshotStallMs, notReady } = this.#options
    const route = `${request.method} ${request.url}`
    if (route === `GET ${peerPaths.status}`) answer(response, await status())
    else if (route === `GET ${peerPaths.snapshot}`) {
      const why = notReady()
      if (why !== null) throw new HoldfastError('no-quorum', why)
      await sendSnapshot(snapshots, response, {
        generation: generation(),
        minRevision: parseRevision(request.headers[wantedRevisionHeader]),
        stallMs: snapshotStallMs ?? peerBounds.snapshotStallMs,
      })
    } else if (route === `POST ${peerPaths.call}`) answer(response, await this.#call(request, caller))
    else if (route.startsWith(`GET ${peerPaths.stream}`)) await this.#stream(request, response)
    else refuse(response, new HoldfastError('not-found', 'There is no such route.'))
  }

  async #stream(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://peer')
    const name = pathname.slice(peerPaths.stream.length)
    const { streams } = this.#options
    const bytes = Object.hasOwn(streams, name) ? await streams[name]?.(searchParams) : null
    if (!bytes) throw new HoldfastError('not-found', 'This node does not have the requested data.')
    response.writeHead(200, { 'Content-Type': 'application/octet-stream' })
    response.setTimeout(peerBounds.streamStallMs, () => response.destroy())
    await pipeline(bytes, response)
  }

  async #call(request: IncomingMessage, caller: PeerCaller): Promise<unknown> {
    const parsed = callSchema.safeParse(parseJson(await readBody(request)))
    if (!parsed.success) throw new HoldfastError('bad-request', 'A call must be JSON: {"op", "payload"}.')
    const { op, payload } = parsed.data
    const { calls } = this.#options
    const call = Object.hasOwn(calls, op) ? calls[op] : undefined
    if (call === undefined)
      throw new HoldfastError('not-found', `This node's version does not know the operation '${op}'.`)
    return withinTime(call(payload, caller), op)
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', ignore)
    let judged = this.#judge(request)
    if (!('error' in judged) && request.url !== peerPaths.channel)
      judged = refusal(404, 'not-found', 'There is no channel here.')
    if ('error' in judged) {
      refuseRaw(socket, judged, this.#options.generation())
      return
    }
    const { caller, shown } = judged
    this.#channels.handleUpgrade(request, socket, head, (channel) => {
      channel.on('error', ignore)
      const release = this.#hold(shown, () => channel.terminate())
      channel.once('close', release)
      this.#options.acceptChannel(channel, caller)
    })
  }

  /** Remembers how to cut something of a member until it is released. */
  #hold(shown: ShownIdentity, cut: () => void): () => void {
    const { nodeId } = shown
    const held = this.#held.get(nodeId) ?? new Set()
    const one = { shown, cut }
    this.#held.set(nodeId, held)
    held.add(one)
    return () => {
      held.delete(one)
      if (held.size === 0 && this.#held.get(nodeId) === held) this.#held.delete(nodeId)
    }
  }

  #asRefusal(error: unknown, url: string): HoldfastError {
    if (error instanceof HoldfastError) return error
    this.#options.logger.error({ err: error, url }, 'a peer request failed')
    return new HoldfastError('internal', 'The request failed on the other node; see its log.')
  }

  #handshakeFailed(error: Error, socket: TLSSocket): void {
    // Node closes a connection whose certificate it refuses without an error of its own.
    const distrusted = socket.authorizationError as string | Error | null | undefined
    const { code } = error as NodeJS.ErrnoException
    // A line that was cut or a probe for the open port says nothing about certificates.
    if (!distrusted && (code === 'ECONNRESET' || code === 'ERR_TLS_HANDSHAKE_TIMEOUT')) return
    this.refused.handshakes += 1
    const who = socket.remoteAddress ?? 'unknown address'
    this.#log(who, distrusted ? `its certificate is not accepted (${distrusted})` : error.message)
  }

  /** Logs why something was refused, at most once a minute for each caller. */
  #log(who: string, why: string): void {
    const now = performance.now()
    if (now - (this.#loggedAt.get(who) ?? Number.NEGATIVE_INFINITY) < peerBounds.refusalLogMs) return
    this.#loggedAt.set(who, now)
    this.#options.logger.warn({ who }, `the peer server refused a connection: ${why}`)
  }
}

async function listen(server: Server, host: string, port: number): Promise<void> {
  const attempt = (address: string) =>
    new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen({ host: address, port }, () => {
        server.removeListener('error', reject)
        resolve()
      })
    })
  try {
    await attempt(host)
  } catch (error) {
    const failure = error as NodeJS.ErrnoException
    const noIpv6 = host === '::' && (failure.code === 'EAFNOSUPPORT' || failure.code === 'EADDRNOTAVAIL')
    if (!noIpv6) throw new PeerListenError(failure, host, port)
    await attempt(everyIpv4).catch((second) => {
      throw new PeerListenError(second, everyIpv4, port)
    })
  }
}

async function withinTime(work: Promise<unknown>, op: string): Promise<unknown> {
  const late = new AbortController()
  const limit = sleep(peerBounds.operationMs, null, { signal: late.signal }).then(() => {
    throw new HoldfastError('busy', `The operation '${op}' timed out; it may still complete.`)
  })
  // The time-out is cancelled when the work has ended, which is not an error.
  limit.catch(ignore)
  try {
    return await Promise.race([work, limit])
  } finally {
    late.abort()
  }
}

/**
 * The body as text. One that is too large is read on for a while and thrown away, so that its sender gets to read why.
 * @throws HoldfastError `too-large`
 */
function readBody(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  return new Promise((resolve, reject) => {
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length
      if (bytes <= peerBounds.bodyBytes) chunks.push(chunk)
      else chunks.length = 0
      if (bytes > peerBounds.bodyBytes * discardFactor) request.destroy()
    })
    request.on('end', () => {
      if (bytes <= peerBounds.bodyBytes) resolve(Buffer.concat(chunks).toString('utf8'))
      else reject(new HoldfastError('too-large', `A request must not exceed ${peerBounds.bodyBytes} bytes.`))
    })
    request.on('error', reject)
    request.on('close', () => reject(new HoldfastError('bad-request', 'The request was aborted.')))
  })
}

function answer(response: ServerResponse, value: unknown): void {
  const body = Buffer.from(JSON.stringify({ value: value ?? null }))
  if (body.length > peerBounds.bodyBytes)
    throw new HoldfastError('too-large', `A response must not exceed ${peerBounds.bodyBytes} bytes.`)
  response.writeHead(200, { 'Content-Type': 'application/json', 'Content-Length': body.length })
  response.end(body)
}

function refusal(
  status: number,
  code: HoldfastError['code'],
  message: string,
  headers: Record<string, string> = {},
): Refused {
  // Who is refused at the border does not keep one of the connections.
  return { status, error: new HoldfastError(code, message), headers: { ...headers, Connection: 'close' } }
}

/** Answers, and closes the connection when the request has not ended: the rest of it is not read. */
function refuse(
  response: ServerResponse,
  error: HoldfastError,
  { status, headers }: { status: number; headers?: Record<string, string> } = {
    status: errorStatus[error.code],
  },
): void {
  const body = JSON.stringify(refusalBody(error))
  response.writeHead(status, {
    ...headers,
    'Content-Type': 'application/json',
    'Content-Length': Buffer.byteLength(body),
    ...(response.req.complete ? {} : { Connection: 'close' }),
  })
  response.end(body)
}

function refuseRaw(socket: Duplex, { status, error, headers }: Refused, generation: string): void {
  const body = JSON.stringify(refusalBody(error))
  const all = {
    'Content-Type': 'application/json',
    'Content-Length': String(Buffer.byteLength(body)),
    [generationHeader]: generation,
    ...headers,
  }
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}`)
  socket.end(`HTTP/1.1 ${status} Refused\r\n${lines.join('\r\n')}\r\n\r\n${body}`)
}

function ignore(): void {}
