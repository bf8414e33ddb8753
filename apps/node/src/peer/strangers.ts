import type { Server } from 'node:https'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { systemClock } from '../platform/clock.ts'
import { RateLimiter } from '../trust/rate-limit.ts'
import { peerBounds } from './bounds.ts'

/**
 * Bounds the connections of each address until they have shown a member's key, so that one machine neither takes all places from the
 * members nor keeps the node busy with handshakes. IPv6 counts by address too: members share their network with everybody.
 */
export function boundStrangers(server: Server, isMember: (socket: TLSSocket) => boolean): void {
  const handshakes = new RateLimiter(peerBounds.strangerHandshakes, systemClock)
  /** With their addresses; no more than the server takes in all. */
  const unproven = new Map<Socket, string>()
  const takers = server.listeners('connection')
  server.removeAllListeners('connection')
  server.on('connection', (socket: Socket) => {
    const address = socket.remoteAddress ?? ''
    const held = [...unproven.values()].filter((each) => each === address).length
    if (held >= peerBounds.strangerConnections || !handshakes.take(address)) return void socket.destroy()
    unproven.set(socket, address)
    socket.once('close', () => unproven.delete(socket))
    for (const take of takers) take.call(server, socket)
  })
  server.on('secureConnection', (socket: TLSSocket & { _parent: Socket }) => {
    const address = unproven.get(socket._parent)
    if (address === undefined || socket.destroyed || !isMember(socket)) return
    unproven.delete(socket._parent)
    handshakes.giveBack(address)
  })
}
