/**
 * The queue in front of TLS. A handshake costs the main thread about 1 ms, so thousands at once would delay every message, and
 * would time out together.
 *
 * 1. A connection joins the queue when its ClientHello has arrived, and leaves it when the client closes · 2. one handshake starts
 * per event loop iteration; its timeout starts then · 3. an address has few handshakes at a time, so a slow client delays only
 * its own address · 4. turns alternate between the newest and the oldest, among addresses and within one · 5. health checkers get
 * every second turn · 6. an address pauses for each connection that was cut for abuse.
 */

import type { Server } from 'node:https'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { lru } from '../../platform/lru.ts'
import { isLoopback } from '../../platform/networks.ts'
import { addressKey } from '../../trust/rate-limit.ts'
import { clientAddress } from '../server/client-address.ts'
import { helloBytes } from '../server/proxy-header.ts'
import { readStart } from '../server/read-start.ts'
import { addressScale, httpBounds } from './bounds.ts'
import { HandshakeTimeouts, type HandshakeTimeoutsConfig } from './handshake-timeouts.ts'
import { TwoEndedQueue } from './two-ended-queue.ts'

export interface HandshakesConfig extends HandshakeTimeoutsConfig {
  maxConnectionsPerAddress: number
}

interface Waiting {
  socket: Socket
  start: () => void
}

interface Address {
  key: string
  waiting: TwoEndedQueue<Waiting>
  slots: number
  restMs: number
  /** Slots in use, including the resting ones. */
  used: number
  /** Slots whose handshake is over. They become free one at a time, `restMs` apart. */
  resting: number
  cuts: number
  isLocal: boolean
  /** Whether it is in one of the queues of addresses. */
  isQueued: boolean
}

export class Handshakes {
  readonly #scale: number
  readonly #timeouts: HandshakeTimeouts
  readonly #byKey = new Map<string, Address>()
  /** Connections whose ClientHello arrived in this iteration. The next one reads a close that follows it. */
  #arrived: Waiting[] = []
  readonly #clients = new TwoEndedQueue<Address>()
  readonly #checkers = new TwoEndedQueue<Address>()
  readonly #checkerKeys = lru<string, true>(httpBounds.healthCheckers)
  readonly #releases = new Map<Socket, () => void>()
  /** Queued and running handshakes, each with its listener for `close`. */
  readonly #unfinished = new Map<Socket, () => void>()
  #wasCheckersTurn = false
  #hasAccepted = false
  #yieldedTurns = 0
  #lastStartAt = performance.now()
  #next: NodeJS.Immediate | null = null

  /** Takes over the new connections of `server`; `takes` says when a connection is taken, if at all. */
  static lead(
    server: Server,
    config: HandshakesConfig,
    takes: (socket: Socket, goOn: () => void) => void,
  ): Handshakes {
    const listeners = server.listeners('connection')
    server.removeAllListeners('connection')
    // Nothing is read before a connection is taken. The property is that of net's option of the same name, and TLS reads it too.
    const pausing = server as Server & { pauseOnConnect: boolean }
    pausing.pauseOnConnect = true
    const handshakes = new Handshakes(config)
    const hello = {
      timeoutMs: config.requestTimeoutMs,
      isEnough: (bytes: Buffer) => bytes.length >= helloBytes(bytes),
    }
    const enqueue = (socket: Socket, bytes: Buffer) =>
      handshakes.add(socket, () => {
        socket.off('end', destroy).unshift(bytes)
        pausing.pauseOnConnect = false
        for (const listener of listeners) listener.call(server, socket)
        pausing.pauseOnConnect = true
      })
    server.on('connection', (socket: Socket) => {
      handshakes.accepted()
      takes(socket, () => {
        handshakes.awaitHello(socket)
        readStart(socket.on('end', destroy), hello, (bytes) => enqueue(socket, bytes))
      })
    })
    server.on('secureConnection', (socket: TLSSocket & { _parent?: Socket }) => {
      if (socket._parent) handshakes.end(socket._parent)
    })
    return handshakes
  }

  constructor(config: HandshakesConfig) {
    this.#scale = addressScale(config.maxConnectionsPerAddress)
    this.#timeouts = new HandshakeTimeouts(config)
  }

  /** Starts the timeout for the ClientHello. */
  awaitHello(socket: Socket): void {
    this.#timeouts.start(socket)
  }

  /** Queues a connection whose ClientHello has arrived; `start` starts TLS on it. */
  add(socket: Socket, start: () => void): void {
    this.#timeouts.cancel(socket)
    this.#arrived.push({ socket, start })
    this.#schedule()
  }

  /**
   * Node accepts 1 connection per event loop iteration. Handshakes yield to that, or a storm would wait in the kernel's backlog,
   * which overflows and has no priorities.
   */
  accepted(): void {
    this.#hasAccepted = true
  }

  /** The handshake is complete. */
  end(socket: Socket): void {
    this.#timeouts.cancel(socket)
    this.#unfinished.get(socket)?.()
    this.#releases.get(socket)?.()
  }

  /** Step 5: the connection's address has made a health check. */
  checkedHealth(socket: Socket): void {
    this.#checkerKeys.set(addressKey(clientAddress(socket)), true)
  }

  /** Step 6. */
  wasCut(socket: Socket): void {
    if (isLoopback(clientAddress(socket))) return
    const address = this.#addressOf(socket)
    if (address.cuts < httpBounds.cutPauses && ++address.cuts === 1) this.#pause(address)
  }

  #addressOf(socket: Socket): Address {
    const remote = clientAddress(socket)
    const key = addressKey(remote)
    const known = this.#byKey.get(key)
    if (known) return known
    // A proxy on this machine speaks for everybody.
    const scale = isLoopback(remote) ? Number.POSITIVE_INFINITY : this.#scale
    const address: Address = {
      key,
      waiting: new TwoEndedQueue(),
      slots: Math.min(
        httpBounds.handshakesPerSharedAddress,
        Math.floor(httpBounds.handshakesPerAddress * scale),
      ),
      restMs: Math.floor(httpBounds.handshakeRestMs / scale),
      used: 0,
      resting: 0,
      cuts: 0,
      isLocal: remote === '127.0.0.1' || remote === '::1',
      isQueued: false,
    }
    this.#byKey.set(key, address)
    return address
  }

  #schedule(): void {
    this.#next ??= setImmediate(() => this.#turn())
  }

  #turn(): void {
    this.#next = null
    const yields =
      this.#hasAccepted &&
      this.#yieldedTurns < httpBounds.acceptsPerHandshake &&
      performance.now() - this.#lastStartAt < httpBounds.acceptYieldMs
    this.#hasAccepted = false
    this.#yieldedTurns = yields ? this.#yieldedTurns + 1 : 0
    if (!yields) this.#startNext()
    for (const waiting of this.#arrived.splice(0)) this.#enqueue(waiting)
    this.#timeouts.noteUnfinished(this.#unfinished.size)
    if (this.#clients.length + this.#checkers.length > 0) this.#schedule()
  }

  #enqueue(waiting: Waiting): void {
    const { socket } = waiting
    if (socket.destroyed) return
    const finish = () => {
      socket.off('close', finish)
      this.#unfinished.delete(socket)
    }
    this.#unfinished.set(socket.on('close', finish), finish)
    const address = this.#addressOf(socket)
    const leave = () => address.waiting.delete(queued)
    const queued: Waiting = {
      socket,
      start: () => {
        socket.off('close', leave)
        this.#timeouts.start(socket)
        waiting.start()
      },
    }
    socket.on('close', leave)
    address.waiting.push(queued)
    this.#update(address)
  }

  #startNext(): void {
    for (;;) {
      const isCheckersTurn =
        this.#checkers.length > 0 && (!this.#wasCheckersTurn || this.#clients.length === 0)
      const address = (isCheckersTurn ? this.#checkers : this.#clients).take()
      if (address === undefined) return
      address.isQueued = false
      const next = address.cuts > 0 ? undefined : address.waiting.take()
      const isOpen = next !== undefined && !next.socket.destroyed
      if (isOpen) this.#occupy(address, next.socket)
      this.#update(address)
      if (!isOpen) continue
      this.#wasCheckersTurn = isCheckersTurn
      this.#lastStartAt = performance.now()
      next.start()
      return
    }
  }

  /** A slow handshake continues without its slot, because other clients may share its address. */
  #occupy(address: Address, socket: Socket): void {
    const release = () => {
      clearTimeout(timer)
      socket.off('close', release)
      this.#releases.delete(socket)
      if (address.waiting.length === 0 || address.restMs === 0) this.#free(address)
      else if (++address.resting === 1) this.#rest(address)
    }
    const timer = setTimeout(release, httpBounds.handshakeSlotMs).unref()
    socket.on('close', release)
    this.#releases.set(socket, release)
    address.used += 1
  }

  /** The rest limits the share of the main thread that 1 address can take from messages. */
  #rest(address: Address): void {
    setTimeout(() => {
      if (--address.resting > 0) this.#rest(address)
      this.#free(address)
    }, address.restMs)
  }

  #free(address: Address): void {
    address.used -= 1
    this.#update(address)
  }

  #pause(address: Address): void {
    setTimeout(
      () => (--address.cuts > 0 ? this.#pause(address) : this.#update(address)),
      httpBounds.cutPauseMs,
    ).unref()
  }

  /** Queues an address that can start a handshake, and forgets an idle one. */
  #update(address: Address): void {
    if (address.isQueued || address.cuts > 0) return
    if (address.waiting.length === 0) {
      if (address.used === 0) this.#byKey.delete(address.key)
    } else if (address.used < address.slots) {
      const queue = address.isLocal || this.#checkerKeys.has(address.key) ? this.#checkers : this.#clients
      queue.push(address)
      address.isQueued = true
      this.#schedule()
    }
  }
}

function destroy(this: Socket): void {
  this.destroy()
}
