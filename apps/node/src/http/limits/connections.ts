import type { Socket } from 'node:net'
import { isLoopback } from '../../platform/networks.ts'
import { addressKey } from '../../trust/rate-limit.ts'
import { clientAddress } from '../server/client-address.ts'
import { httpBounds } from './bounds.ts'
import type { ConnectionRefusal } from './refusal-alert.ts'

/** Counts the TCP connections, all and per address (IPv6: per /64), and refuses those over the bound. */
export class Connections {
  readonly #max: number
  readonly #perAddressMax: number
  readonly #admits: (address: string) => boolean
  readonly #onLimit: ((refusal: ConnectionRefusal) => void) | undefined
  readonly #perAddress = new Map<string, number>()
  /** Each with the key under which it counts: what a proxy tells of later requests changes nothing. */
  readonly #sockets = new Map<Socket, string>()
  readonly #forget: (this: Socket) => void
  refused = 0
  readonly #refusedSockets = new Set<Socket>()

  /**
   * @param max connections at once, over all listeners
   * @param perAddressMax 0: no bound
   * @param admits whether an address may have another connection now
   */
  constructor(
    max: number,
    perAddressMax: number,
    admits: (address: string) => boolean,
    onLimit?: (refusal: ConnectionRefusal) => void,
  ) {
    this.#onLimit = onLimit
    this.#max = max
    this.#perAddressMax = perAddressMax
    this.#admits = admits
    const release = (socket: Socket) => this.#release(socket)
    // One function for all sockets: a closure each would cost memory ten thousand times.
    this.#forget = function (this: Socket) {
      release(this)
    }
  }

  get size(): number {
    return this.#sockets.size
  }

  /** Takes a fresh connection, or closes it when there are too many, or too many of its address; whether it was taken. */
  take(socket: Socket): boolean {
    const address = clientAddress(socket)
    const key = addressKey(address)
    const held = this.#perAddress.get(key) ?? 0
    const tooMany = this.#perAddressMax > 0 && held >= this.#perAddressMax && !isLoopback(address)
    const isFull = this.#sockets.size >= this.#max
    if (tooMany || isFull || !this.#admits(address)) {
      if (isFull) this.countDropped(address)
      else this.refused++
      if (tooMany)
        this.#onLimit?.({ setting: 'maxConnectionsPerAddress', limit: this.#perAddressMax, address })
      this.#closeLate(socket)
      return false
    }
    this.#perAddress.set(key, held + 1)
    this.#sockets.set(socket, key)
    socket.once('close', this.#forget)
    return true
  }

  /** A connection was closed because the node is full. */
  countDropped(address: string): void {
    this.refused++
    this.#onLimit?.({ setting: 'maxConnections', limit: this.#max, address })
  }

  destroyAll(): void {
    for (const socket of [...this.#sockets.keys(), ...this.#refusedSockets]) socket.destroy()
  }

  /** Who is refused at once comes back at once, and each time costs something. */
  #closeLate(socket: Socket): void {
    if (this.#refusedSockets.size >= httpBounds.refusedConnections) return void socket.destroy()
    this.#refusedSockets.add(socket)
    const timer = setTimeout(() => socket.destroy(), httpBounds.refusalMs)
    socket.on('error', () => {})
    socket.once('close', () => {
      clearTimeout(timer)
      this.#refusedSockets.delete(socket)
    })
  }

  #release(socket: Socket): void {
    const key = this.#sockets.get(socket)
    if (key === undefined) return
    this.#sockets.delete(socket)
    const left = (this.#perAddress.get(key) ?? 1) - 1
    if (left === 0) this.#perAddress.delete(key)
    else this.#perAddress.set(key, left)
  }
}
