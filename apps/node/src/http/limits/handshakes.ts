import type { Server } from 'node:https'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { FairQueue } from '../../platform/fair-queue.ts'
import { isLoopback } from '../../platform/networks.ts'
import { addressKey } from '../../trust/rate-limit.ts'
import { clientAddress } from '../server/client-address.ts'
import { httpBounds } from './bounds.ts'

interface Begun {
  address: string
  /** Connections of the address that wait until one of its handshakes is over. */
  held: Socket[]
  count: number
  /** Those of its places that are free, and are given one after the other. */
  resting: number
  /** Connections that were cut, for each of which none begins for a while. */
  cuts: number
}

/**
 * Lets new connections take turns, by address. The answer to a client's first words costs the node a millisecond of computing,
 * so that hundreds which come together would hold up every message.
 *
 * 1. An address has few handshakes at a time, so that a client which is slow on purpose holds up its own address only · 2. one
 * begins in each round of the event loop · 3. while more of an address wait, they begin one by one with a rest between them: a message
 * then meets one handshake at most · 4. a connection that was cut has cost several ms, and its address pauses for it.
 */
export class Handshakes {
  readonly #begin: (socket: Socket) => void
  readonly #byAddress = new Map<string, Begun>()
  readonly #bySocket = new Map<Socket, Begun>()
  readonly #turns = new FairQueue<Socket>(() => 1)
  #next: NodeJS.Immediate | null = null
  /** One function for all sockets. */
  readonly #closed: (this: Socket) => void

  /** Takes over the connections that `server` begins with; `takes` says when a connection is taken, if at all. */
  static lead(server: Server, takes: (socket: Socket, goOn: () => void) => void): Handshakes {
    const listeners = server.listeners('connection')
    server.removeAllListeners('connection')
    // Nothing is read before a connection's turn. The property is that of net's option of the same name, and TLS reads it too.
    const pausing = server as Server & { pauseOnConnect: boolean }
    pausing.pauseOnConnect = true
    const handshakes = new Handshakes((socket) => {
      pausing.pauseOnConnect = false
      for (const listener of listeners) listener.call(server, socket)
      pausing.pauseOnConnect = true
    })
    server.on('connection', (socket: Socket) => takes(socket, () => handshakes.add(socket)))
    server.on('secureConnection', (socket: TLSSocket & { _parent?: Socket }) => {
      if (socket._parent) handshakes.end(socket._parent)
    })
    return handshakes
  }

  /** @param begin starts TLS on a connection of which nothing was read */
  constructor(begin: (socket: Socket) => void) {
    this.#begin = begin
    const end = (socket: Socket) => this.end(socket)
    this.#closed = function (this: Socket) {
      end(this)
    }
  }

  add(socket: Socket): void {
    const begun = this.#of(socket)
    const isFull = begun.count >= httpBounds.handshakesPerAddress || begun.cuts > 0
    // A proxy on this machine speaks for everybody.
    if (isFull && !isLoopback(clientAddress(socket))) begun.held.push(socket)
    else this.#admit(begun, socket)
  }

  /** The handshake is over, or the connection. */
  end(socket: Socket): void {
    const begun = this.#bySocket.get(socket)
    if (begun === undefined) return
    this.#bySocket.delete(socket)
    socket.off('close', this.#closed)
    if (begun.held.length === 0) this.#goOn(begun)
    else if (++begun.resting === 1) this.#rest(begun)
  }

  /** Step 4. */
  wasCut(socket: Socket): void {
    if (isLoopback(clientAddress(socket))) return
    const begun = this.#of(socket)
    if (begun.cuts < httpBounds.cutPauses && ++begun.cuts === 1) this.#pause(begun)
  }

  #of(socket: Socket): Begun {
    const address = addressKey(clientAddress(socket))
    const begun = this.#byAddress.get(address) ?? { address, held: [], count: 0, resting: 0, cuts: 0 }
    this.#byAddress.set(address, begun)
    return begun
  }

  #pause(begun: Begun): void {
    setTimeout(
      () => (--begun.cuts > 0 ? this.#pause(begun) : this.#fill(begun)),
      httpBounds.cutPauseMs,
    ).unref()
  }

  #rest(begun: Begun): void {
    setTimeout(() => {
      begun.resting -= 1
      if (begun.resting > 0) this.#rest(begun)
      this.#goOn(begun)
    }, httpBounds.handshakeRestMs)
  }

  /** One of the address's places is free. */
  #goOn(begun: Begun): void {
    begun.count -= 1
    this.#fill(begun)
  }

  #fill(begun: Begun): void {
    if (begun.cuts > 0) return
    const free = Math.max(0, httpBounds.handshakesPerAddress - begun.count)
    for (const next of begun.held.splice(0, free)) this.#admit(begun, next)
    if (begun.count === 0) this.#byAddress.delete(begun.address)
  }

  #admit(begun: Begun, socket: Socket): void {
    begun.count += 1
    this.#bySocket.set(socket, begun)
    socket.on('close', this.#closed)
    this.#turns.push(begun.address, socket)
    this.#next ??= setImmediate(() => this.#turn())
  }

  #turn(): void {
    const [socket] = this.#turns.take({ items: 1, size: 1 })
    this.#next = this.#turns.length > 0 ? setImmediate(() => this.#turn()) : null
    if (socket === undefined) return
    if (socket.destroyed) this.end(socket)
    else this.#begin(socket)
  }
}
