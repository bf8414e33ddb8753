/**
 * Bounds the connections of an address on which nobody has signed in. Node reads and keeps 64 KB at a time in each of its layers, so that
 * a connection which sends fast costs some 300 KB before anything can refuse it. Only their number can be bounded.
 *
 * 1. A new connection takes one of its address's places · 2. without a free one it waits, and nothing of it is read · 3. while some wait,
 * idle ones are closed · 4. a connection that shows a session counts for that person instead, and its place is free.
 */
import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Readable } from 'node:stream'
import { shares } from '@holdfast/api/contract/budgets'
import type { Clock } from '../../platform/clock.ts'
import { isLoopback } from '../../platform/networks.ts'
import type { Budgets } from '../../services/messaging/budgets/budgets.ts'
import { addressKey } from '../../trust/rate-limit.ts'
import { below, clientAddress } from '../server/client-address.ts'
import { httpBounds } from './bounds.ts'

export interface OpenConnectionsOptions {
  budgets: Pick<Budgets, 'hold' | 'note'>
  clock: Pick<Clock, 'monotonic'>
  /** The setting; 0: addresses are not counted. */
  maxConnectionsPerAddress: number
}

interface Place {
  socket: Socket
  /** Its handshake, requests or WebSocket; with none it is idle. */
  uses: number
  idleSince: number
  free: () => void
  budgets: OpenConnectionsOptions['budgets']
}

interface Address {
  key: string
  slots: Set<Place>
  waiting: { socket: Socket; goOn: () => void }[]
  timer: NodeJS.Timeout | null
}

/** By the TCP socket. */
const slots = new WeakMap<object, Place>()

/** Step 4. What is over the person's share keeps its place. */
export function countForPerson(connection: object, personId: string): void {
  const place = slots.get(below(connection))
  if (place === undefined) return
  try {
    place.socket.once('close', place.budgets.hold('signedInConnections', personId))
  } catch {
    return
  }
  place.free()
}

/** How the frame begins by which the client protocol lets somebody in. Within a text its quotes would be escaped. */
const ready = '{"t":"ready"'

/** Step 4 for a client that is put through to another process, which counts it for its person once it has said `ready` on `line`. */
export function countElsewhere(connection: object, line: Readable, first: Buffer): void {
  let tail = first.toString('latin1')
  const look = (chunk: Buffer) => {
    const text = tail + chunk.toString('latin1')
    tail = text.slice(-ready.length)
    if (!text.includes(ready)) return
    line.off('data', look)
    slots.get(below(connection))?.free()
  }
  line.on('data', look)
}

export class OpenConnections {
  readonly #o: OpenConnectionsOptions
  readonly #max: number
  readonly #byAddress = new Map<string, Address>()

  constructor(options: OpenConnectionsOptions) {
    this.#o = options
    const raised = Math.floor(options.maxConnectionsPerAddress * httpBounds.openConnectionsPart)
    this.#max = Math.max(shares.openConnections.atOnce, raised)
  }

  /** Steps 1 and 2; `goOn` is called when the connection has its place. */
  add(socket: Socket, goOn: () => void): void {
    const remote = clientAddress(socket)
    if (this.#o.maxConnectionsPerAddress === 0 || isLoopback(remote)) return void goOn()
    const key = addressKey(remote)
    const address = this.#byAddress.get(key) ?? { key, slots: new Set(), waiting: [], timer: null }
    this.#byAddress.set(key, address)
    address.waiting.push({ socket, goOn })
    this.#admit(address)
    if (address.waiting.length === 0) return
    this.#o.budgets.note('openConnections', key)
    this.#closeIdle(address)
  }

  /** The handshake is over. */
  secured(connection: Socket): void {
    const place = slots.get(below(connection))
    if (place !== undefined) this.#used(place)
  }

  /** The connection is in use until this answer is over; without one, until its own end. */
  use(connection: object, response?: ServerResponse): void {
    const place = slots.get(below(connection))
    if (place === undefined) return
    place.uses += 1
    response?.once('close', () => this.#used(place))
  }

  #used(place: Place): void {
    place.uses -= 1
    place.idleSince = this.#o.clock.monotonic()
  }

  #admit(address: Address): void {
    while (address.slots.size < this.#max) {
      const next = address.waiting.shift()
      if (next === undefined) break
      if (next.socket.destroyed) continue
      this.#place(address, next.socket)
      next.goOn()
    }
    if (address.slots.size === 0) this.#byAddress.delete(address.key)
  }

  #place(address: Address, socket: Socket): void {
    const free = () => {
      socket.off('close', free)
      slots.delete(socket)
      if (address.slots.delete(place)) this.#admit(address)
    }
    const place: Place = { socket, uses: 1, idleSince: 0, free, budgets: this.#o.budgets }
    slots.set(socket, place)
    address.slots.add(place)
    socket.once('close', free)
  }

  /** Step 3. Who was refused has had the time to read why. */
  #closeIdle(address: Address): void {
    if (address.timer !== null || address.waiting.length === 0) return
    address.timer = setTimeout(() => {
      address.timer = null
      const before = this.#o.clock.monotonic() - httpBounds.lingerMs
      const idle = [...address.slots].filter(({ uses, idleSince }) => uses === 0 && idleSince <= before)
      idle.sort((a, b) => a.idleSince - b.idleSince)
      for (const { socket } of idle.slice(0, address.waiting.length)) socket.destroy()
      this.#closeIdle(address)
    }, httpBounds.idleCheckMs).unref()
  }
}
