/** ntfy's subscribe protocol for the topics of pagers, and the target of their Acknowledge buttons. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { WebSocketServer } from 'ws'
import { DeadPeers } from '../../platform/dead-peers.ts'
import { Pongs } from '../../platform/pongs.ts'
import { guardSocket } from '../../platform/socket-guard.ts'
import { isSilenceRequest, verifyAckToken } from '../../services/alarms/pagers/feed/ack-token.ts'
import type { PagerFeed } from '../../services/alarms/pagers/feed/pager-feed.ts'
import type { Pager } from '../../services/alarms/pagers/pager-registry.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { keptOut } from '../errors.ts'
import { httpBounds } from '../limits/bounds.ts'
import { countForPerson } from '../limits/open-connections.ts'
import { originOf, pathOf } from '../request.ts'
import { answer, answerJson, answerRaw, methodAllowed, sayWhen, whenOver } from '../server/answers.ts'
import { AddressFailover, triesNextAddress } from './address-failover.ts'
import { PagerStreams, type StreamRequest } from './pager-streams.ts'
import { SubscribeError } from './subscribe-errors.ts'
import { basicCredentials, pagerRoute, publicOrigin, subscribeParameters } from './subscribe-request.ts'
import { TcpReceipts } from './tcp-receipts.ts'

const streamType = 'application/x-ndjson; charset=utf-8'
/** A subscriber has nothing to say on its WebSocket. */
const maxIncomingBytes = 64

type Options = Pick<HttpDependencies, 'clock' | 'closed' | 'logger' | 'budgets'>

export class NtfySubscribe {
  readonly #deadPeers = new DeadPeers()
  readonly #tcpReceipts = new TcpReceipts()
  readonly jobs = [this.#deadPeers.job, this.#tcpReceipts.job]
  readonly #feed: PagerFeed
  readonly #o: Options
  readonly #streams: PagerStreams
  readonly #failover: AddressFailover
  readonly #sockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: maxIncomingBytes,
    maxFragments: httpBounds.messageFragments,
  })
  #isStopping = false

  constructor(feed: PagerFeed, options: Options) {
    this.#feed = feed
    this.#o = options
    this.#streams = new PagerStreams(feed, options)
    this.#failover = new AddressFailover(options.clock)
  }

  serves(path: string): boolean {
    return pagerRoute(path) !== null
  }

  /** @param admit charges the request to its address */
  async handle(request: IncomingMessage, response: ServerResponse, admit: () => void): Promise<void> {
    const { topics = [], endpoint } = pagerRoute(pathOf(request)) ?? {}
    try {
      admit()
      if (!methodAllowed(request, response, [endpoint === 'ack' ? 'POST' : 'GET'])) return
      if (endpoint === 'ack') return answerJson(response, await this.#acknowledge(request, topics))
      const pager = await this.#authenticate(request, topics)
      if (endpoint === 'auth') return answerJson(response, { success: true })
      if (endpoint === 'ws') throw new SubscribeError('upgradeMissing', 'This endpoint requires a WebSocket.')
      if (endpoint !== 'json') throw new SubscribeError('notFound', 'Subscribe with /json or /ws.')
      const stream = this.#streamRequest(request, pager)
      if (!stream.isPoll && request.method === 'GET') return this.#stream(stream, response)
      const events = await this.#poll(stream)
      // The next poll may then reach another node.
      if (this.#feed.outage.isIsolated) response.setHeader('Connection', 'close')
      answer(response, { type: streamType, body: events.map((event) => `${event}\n`).join('') })
    } catch (error) {
      if (error instanceof HoldfastError) sayWhen(response, error)
      const refusal = error instanceof HoldfastError ? SubscribeError.of(error) : error
      if (!(refusal instanceof SubscribeError)) throw error
      if (this.#failsOver(request, refusal)) return void request.socket.destroy()
      answerJson(response, refusal.body, refusal.status)
    }
  }

  async upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on('error', ignore)
    const { topics = [], endpoint } = pagerRoute(pathOf(request)) ?? {}
    try {
      if (endpoint !== 'ws') throw new SubscribeError('notFound', 'The WebSocket endpoint is /ws.')
      const stream = this.#streamRequest(request, await this.#authenticate(request, topics))
      const polled = stream.isPoll ? await this.#poll(stream) : null
      this.#sockets.handleUpgrade(request, socket, head, (webSocket) => {
        webSocket.on('error', ignore).on('message', () => webSocket.terminate())
        guardSocket(webSocket, request.socket)
        if (polled !== null) {
          for (const event of polled) webSocket.send(event)
          return webSocket.close(1000)
        }
        this.#deadPeers.watch(request.socket)
        const pongs = new Pongs(webSocket)
        this.#streams.open(stream, {
          send: (events) => {
            for (const event of events) webSocket.send(event)
          },
          confirm: (onConfirmed) => pongs.confirm(onConfirmed),
          bufferedBytes: () => webSocket.bufferedAmount,
          // After a close frame, the app neither reads nor reconnects until its pings fail, minutes later.
          end: () => webSocket.terminate(),
          destroy: () => webSocket.terminate(),
          onClose: (listener) => webSocket.once('close', listener),
        })
      })
    } catch (error) {
      const refusal = error instanceof HoldfastError ? SubscribeError.of(error) : error
      if (refusal instanceof SubscribeError && this.#failsOver(request, refusal)) return void socket.destroy()
      if (refusal instanceof SubscribeError)
        return answerRaw(socket, refusal.status, JSON.stringify(refusal.body), 'application/json')
      this.#o.logger.error({ err: error }, 'a WebSocket upgrade failed')
      answerRaw(socket, 500, 'Internal error. See the node log.')
    }
  }

  closeStreams(): void {
    this.#streams.closeAll()
  }

  stop(): void {
    this.#isStopping = true
    this.closeStreams()
  }

  /** Whether a refusal closes the connection without a response. An isolated node's 401 or 403 may be outdated too. */
  #failsOver(request: IncomingMessage, refusal?: SubscribeError): boolean {
    const isUnavailable = this.#feed.outage.isIsolated || refusal?.status === 503
    return isUnavailable && this.#feed.hasOtherNodes && triesNextAddress(request)
  }

  /** As on an ntfy server that denies anonymous access: 403 without credentials or for another topic, 401 for wrong ones. */
  async #authenticate(request: IncomingMessage, topics: readonly string[]): Promise<Pager> {
    const credentials = basicCredentials(request)
    if (credentials === null)
      throw new SubscribeError(
        request.headers.authorization === undefined ? 'forbidden' : 'unauthorized',
        "Sign in with the pager's user name and password.",
      )
    const { remote } = originOf(request)
    const pager = await this.#feed.registry.authenticate(credentials.user, credentials.password, remote)
    if (topics.some((topic) => topic !== pager.topic))
      throw new SubscribeError(
        'forbidden',
        'A pager can read only its own topic. Remove the other subscriptions.',
      )
    this.#admit(request, pager)
    return pager
  }

  #admit(request: IncomingMessage, { personId }: Pager): void {
    const closed = this.#isStopping ? 'The node is stopping.' : this.#o.closed()
    if (closed !== null) throw keptOut(closed)
    this.#o.budgets.demand('calls', personId, 1)
    countForPerson(request.socket, personId)
  }

  #streamRequest(request: IncomingMessage, pager: Pager): StreamRequest & { isPoll: boolean } {
    const parameters = subscribeParameters(request, this.#o.clock.now())
    if (this.#failsOver(request) && !this.#failover.hasTriedOthers(pager.deviceId, parameters))
      throw isolated()
    return { ...parameters, pager, origin: publicOrigin(request), client: originOf(request) }
  }

  async #poll(request: StreamRequest): Promise<string[]> {
    const events = await this.#feed.poll(request, request.since)
    if (this.#feed.registry.find(request.pager.deviceId) !== null) return events
    throw new SubscribeError('forbidden', 'This pager was revoked.')
  }

  #stream(request: StreamRequest, response: ServerResponse): void {
    const { socket } = response
    if (socket === null || response.closed) return
    // `X-Accel-Buffering` stops nginx from holding events back.
    response.writeHead(200, { 'Content-Type': streamType, Connection: 'close', 'X-Accel-Buffering': 'no' })
    response.flushHeaders()
    const isChunked = response.chunkedEncoding
    this.#deadPeers.watch(socket)
    this.#streams.open(request, {
      // `response.write` would frame the chunk with 4 writes and a callback, for each of thousands of pagers.
      send: (events) => {
        const lines = events.join('\n')
        socket.write(
          isChunked ? `${(Buffer.byteLength(lines) + 1).toString(16)}\r\n${lines}\n\r\n` : `${lines}\n`,
        )
      },
      confirm: (onConfirmed) => this.#tcpReceipts.confirm(socket, onConfirmed),
      bufferedBytes: () => socket.writableLength,
      end: () => response.end(),
      destroy: () => socket.destroy(),
      onClose: (listener) => whenOver(response, listener),
    })
  }

  async #acknowledge(request: IncomingMessage, topics: readonly string[]): Promise<object> {
    const [, token = ''] = /^bearer +([\w.-]{1,8192}) *$/i.exec(request.headers.authorization ?? '') ?? []
    const claim = verifyAckToken(token, this.#feed.registry)
    if (claim === null || topics.join() !== claim.pager.topic)
      throw new SubscribeError('unauthorized', 'The token is invalid, or its pager was revoked.')
    this.#admit(request, claim.pager)
    // Only the node with the phone's stream can silence it.
    const isLocal = claim.answers.every(isSilenceRequest) && this.#streams.has(claim.pager)
    if (!isLocal && this.#failsOver(request)) throw isolated()
    const { duplicate } = await this.#feed.acknowledge(claim.pager, claim.answers)
    return { success: true, duplicate }
  }
}

const isolated = () => new SubscribeError(50301, 'The node has no quorum or is read-only.')

function ignore(): void {}
