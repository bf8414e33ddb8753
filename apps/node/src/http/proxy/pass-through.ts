/**
 * A relay: hands on what clients say as it comes, and what a node answers. TLS is between these two, so nothing can be read here. The node
 * learns by a header, with a proof of this relay, whose connection it is.
 */

import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { Config } from '../../config/config.ts'
import type { Part } from '../../data/part.ts'
import { unmapped } from '../../platform/address-scope.ts'
import { DeadPeers, deadPeerLimits } from '../../platform/dead-peers.ts'
import type { Prove } from '../../trust/relay-proof.ts'
import type { ConnectionRefusal } from '../limits/refusal-alert.ts'
import { clientAddress } from '../server/client-address.ts'
import { listen } from '../server/listen.ts'
import { ManagedListeners } from '../server/managed-listeners.ts'
import { helloBytes, provenHeader } from '../server/proxy-header.ts'
import { readStart } from '../server/read-start.ts'
import type { ReadyNodes } from '../server/ready-nodes.ts'

/** A node that does not take a connection in this time is passed over. */
const connectMs = 3_000

export interface PassThroughOptions {
  config: Pick<Config, 'host' | 'port' | 'maxConnections' | 'headersTimeoutMs'>
  /** Sockets that the service manager opened for this node. */
  listeningSockets: readonly number[]
  nodes: Pick<ReadyNodes, 'orderFor' | 'missed'>
  prove: Prove
  onConnectionLimit?: (refusal: ConnectionRefusal) => void
}

export class PassThrough implements Part {
  readonly name = 'relay'
  /** The node cannot notice that a client has vanished, because the relay acknowledges its data. */
  readonly #deadPeers = new DeadPeers(deadPeerLimits.relay)
  readonly jobs = [this.#deadPeers.job]
  /** The TCP port that it listens on; 0 before the start. */
  port = 0
  /** The port from socket activation; null: none. */
  managedPort: number | null = null
  readonly #o: PassThroughOptions
  readonly #sockets = new Set<Socket>()
  /** The connections to core nodes, each with the node's URL. */
  readonly #forwarded = new Map<Socket, string>()
  #server: Server | null = null
  #managed: ManagedListeners | null = null

  constructor(options: PassThroughOptions) {
    this.#o = options
  }

  /** @throws ListenError */
  async start(): Promise<void> {
    const { config, listeningSockets } = this.#o
    const { host, port, maxConnections } = config
    const server = createServer({ noDelay: true, pauseOnConnect: true }, (client) => this.#take(client))
    server.maxConnections = maxConnections
    server.on('drop', (dropped) =>
      this.#o.onConnectionLimit?.({
        setting: 'maxConnections',
        limit: maxConnections,
        address: dropped?.remoteAddress ?? '',
      }),
    )
    await listen(server, host, port)
    this.#server = server
    this.#managed = await ManagedListeners.start(listeningSockets, server, config)
    this.port = (server.address() as AddressInfo).port
    this.managedPort = this.#managed.port
  }

  stop(): void {
    this.#managed?.close()
    this.#server?.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Closes the connections to a core node, so that their clients reconnect to another one. */
  abandon(url: string): void {
    for (const [socket, target] of this.#forwarded) if (target === url) socket.destroy()
  }

  /** Who says nothing reaches no node. */
  #take(client: Socket): void {
    this.#keep(client)
    const isEnough = (received: Buffer) => received.length >= helloBytes(received)
    const timeoutMs = this.#o.config.headersTimeoutMs
    readStart(client, { timeoutMs, isEnough }, (received) => void this.#handOn(client, received))
  }

  async #handOn(client: Socket, received: Buffer): Promise<void> {
    for (const url of this.#o.nodes.orderFor(clientAddress(client))) {
      const node = await this.#reach(url)
      if (node === null) continue
      if (client.destroyed) return void node.destroy()
      this.#keep(node)
      this.#deadPeers.watch(client)
      node.write(Buffer.concat([provenHeader(placeOf(client), received, this.#o.prove), received]))
      client.once('close', () => node.destroy())
      this.#forwarded.set(node, url)
      node.once('close', () => {
        this.#forwarded.delete(node)
        client.destroy()
      })
      client.pipe(node)
      node.pipe(client)
      return
    }
    client.destroy()
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket)
    // A close follows.
    socket.on('error', ignore)
    socket.once('close', () => this.#sockets.delete(socket))
  }

  /** Null: it does not answer. */
  #reach(url: string): Promise<Socket | null> {
    const { hostname, port } = new URL(url)
    const host = hostname.replace(/^\[|\]$/g, '')
    return new Promise((resolve) => {
      const socket = connect({ host, port: Number(port || 443), noDelay: true, keepAlive: true })
      const missed = () => {
        clearTimeout(late)
        this.#o.nodes.missed(url)
        socket.destroy()
        resolve(null)
      }
      const late = setTimeout(missed, connectMs)
      socket.once('error', missed)
      socket.once('connect', () => {
        clearTimeout(late)
        socket.removeListener('error', missed)
        resolve(socket)
      })
    })
  }
}

const placeOf = (client: Socket) => ({
  from: clientAddress(client),
  to: unmapped(client.localAddress ?? ''),
  fromPort: client.remotePort ?? 0,
  toPort: client.localPort ?? 0,
})

function ignore(): void {}
