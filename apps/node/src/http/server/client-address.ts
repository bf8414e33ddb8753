/**
 * The address of a client behind a proxy. One that hands on TCP says it before everything else, one that speaks HTTP in
 * `X-Forwarded-For`. Listed proxies are believed, and relays of the facility by their proof.
 */

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { isIP, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { unmapped } from '../../platform/address-scope.ts'
import { isLoopback, Networks } from '../../platform/networks.ts'
import { addressIn, headerBytes, helloBytes, isOfRelay, mostHeaderBytes } from './proxy-header.ts'
import { readStart } from './read-start.ts'

/** Addresses that a proxy told, by the TCP socket. */
const told = new WeakMap<object, string>()
/** Those that were told before the first byte: from there on the client itself speaks. */
const handedOn = new WeakMap<object, string>()

/** The TCP sockets that began with the header of a relay or proxy. */
const relayed = new WeakSet<object>()

/** Sockets of the other processes of this node, which say for whom they ask. */
const ofThisNode = new WeakSet<object>()

/** Believes what comes over a socket that only this node's processes can open. */
export const believe = (socket: Socket): void => void ofThisNode.add(socket)

/** A TLS socket keeps the one below it here. */
export const below = (socket: object): object => (socket as { _parent?: Socket })._parent ?? socket

/** Says whose a connection is that came within another one. */
export const tellAddress = (connection: Duplex, address: string): void => void told.set(connection, address)

/** The client's address; IPv4 in its own notation also on a dual-stack socket. */
export function clientAddress(socket: Socket): string {
  return told.get(below(socket)) ?? unmapped(socket.remoteAddress ?? '')
}

/** Whether the TCP peer is a relay or proxy that forwards the client's bytes. */
export const isRelayed = (socket: Socket): boolean => relayed.has(below(socket))

export interface ProxiesOptions {
  /** Proxies that are believed: addresses, and networks as `10.0.0.0/8`. */
  trusted: readonly string[]
  /** Thumbprints of the keys of the facility's relays. These hand on connections, and no requests. */
  relayKeys: () => readonly string[]
  /** Counts a connection of this address until it has said whose it is; null: there are too many of them. */
  holdSilent: (address: string) => (() => void) | null
}

export class Proxies {
  readonly #o: ProxiesOptions
  readonly #trusted: Networks
  readonly #any: boolean

  constructor(options: ProxiesOptions) {
    this.#o = options
    this.#any = options.trusted.length > 0
    this.#trusted = new Networks(options.trusted)
  }

  /**
   * Reads what a proxy says before it hands on the connection, and then lets the socket go on as if nothing had been there. Who is not
   * believed is taken at the address that the connection comes from.
   */
  accept(socket: Socket, timeoutMs: number, goOn: () => void): void {
    const isListed = this.#trusts(socket.remoteAddress)
    const keys = isListed ? [] : this.#o.relayKeys()
    if (!isListed && keys.length === 0) return void goOn()
    const heard = isListed ? ignore : this.#o.holdSilent(clientAddress(socket))
    if (heard === null) return void goOn()
    socket.once('close', heard)
    const isEnough = (received: Buffer) => {
      const end = headerBytes(received)
      if (end === 0 || end > mostHeaderBytes) return true
      return (
        received.length >= end && (isListed || received.length >= end + helloBytes(received.subarray(end)))
      )
    }
    readStart(socket, { timeoutMs, isEnough }, (received) => {
      heard()
      const end = headerBytes(received)
      if (end > mostHeaderBytes) return void socket.destroy()
      const [header, rest] = [received.subarray(0, end), received.subarray(end)]
      if (isListed || isOfRelay(header, rest, keys)) handOn(socket, addressIn(header))
      if (end > 0) relayed.add(socket)
      if (rest.length > 0) socket.unshift(rest)
      goOn()
    })
  }

  /**
   * Takes the address that the nearest proxy in front names: each adds the one it was asked by at the end. Also restores the Host
   * header that the client sent.
   * @returns whether the sender is believed
   */
  heard({ headers, socket }: IncomingMessage): boolean {
    const forwarded = String(headers['x-forwarded-for'] ?? '')
    if (ofThisNode.has(socket)) {
      told.set(socket, decodeURIComponent(forwarded))
      return true
    }
    const sender = handedOn.get(below(socket))
    if (!this.#trusts(sender ?? socket.remoteAddress)) return false
    const host = forwardedHost(headers)
    if (host !== null) headers.host = host
    const chain = forwarded.split(',')
    const client = chain.map((each) => unmapped(each.trim())).findLast((each) => !this.#trusts(each))
    if (client !== undefined && isIP(client) !== 0 && !isLoopback(client)) told.set(below(socket), client)
    // A proxy reuses its connection, so the previous request's client must not remain.
    else if (sender === undefined) told.delete(below(socket))
    else told.set(below(socket), sender)
    return true
  }

  #trusts(address: string | undefined): boolean {
    return this.#any && address !== undefined && this.#trusted.has(unmapped(address))
  }
}

/** From `X-Forwarded-Host` and `X-Forwarded-Port`, whose first values are those of the outermost proxy. Null: they give no valid host. */
function forwardedHost(headers: IncomingHttpHeaders): string | null {
  const first = (name: string) =>
    String(headers[name] ?? '')
      .split(',', 1)[0]
      ?.trim() ?? ''
  const host = first('x-forwarded-host')
  const port = first('x-forwarded-port')
  if (!/^[\w.:[\]-]{1,260}$/.test(host)) return null
  // A Host header that the browser confirms is right, even if the proxy reports its own port behind a port mapping.
  if (headers.origin === `https://${headers.host}`) return null
  const hasPort = /:\d+$/.test(host)
  // Many configurations report the name without its port, which an unchanged Host header still has.
  if (!hasPort && headers.host?.startsWith(`${host}:`)) return null
  return URL.parse(`https://${host}${hasPort || port === '' ? '' : `:${port}`}`)?.host ?? null
}

function handOn(socket: Socket, address: string | null): void {
  // One that names this machine itself would get what only this machine may have.
  if (address === null || isLoopback(address)) return
  told.set(socket, address)
  handedOn.set(socket, address)
}

function ignore(): void {}
