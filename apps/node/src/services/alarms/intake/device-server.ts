import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { createSecureContext, createServer as createTlsServer, type SecureContext } from 'node:tls'
import type { KeyedCertificate } from '../../../trust/ca.ts'
import { hostnamesOf } from '../../../trust/certificates.ts'
import { deviceBoundary, type ProtocolOptions } from './protocol.ts'

/** Connections of all devices, and of one address. */
export const maxConnections = { all: 2000, ofAddress: 20 } as const
/** Connections of unknown addresses that are open until they have named their sender, and the bytes that are read of each. */
export const strangerLimits = { connections: 20, ms: 5000, bytes: 4096 } as const
/** The first byte of a client that wants TLS; no other protocol here begins so. */
const tlsHandshake = 22

/** TLS with the node's current certificates. Device ports allow TLS 1.2, because many devices know nothing newer. */
export function deviceTls(trust: ProtocolOptions['trust']) {
  const optionsOf = ({ key, certificate }: KeyedCertificate) => ({
    key,
    cert: certificate,
    minVersion: 'TLSv1.2' as const,
  })
  return {
    ...optionsOf(trust().node),
    SNICallback: (name: string, done: (error: Error | null, context: SecureContext) => void): void => {
      const { node, domain } = trust()
      const isInDomain = domain !== null && hostnamesOf(domain.certificate).includes(name.toLowerCase())
      done(null, createSecureContext(optionsOf(isInDomain ? domain : node)))
    },
  }
}

/**
 * Listens for known devices on one TCP port, with TLS and without it: the client's first byte says which. An address that has too many
 * connections loses its oldest one, which a device without power has left behind.
 * @param nameIn finds the sender's name in the first bytes of a connection that is refused
 * @returns what ends it
 */
export async function hearDevices(
  { port, host, intake, trust, logger }: ProtocolOptions,
  take: (socket: Socket, address: string) => void,
  nameIn: (start: Buffer) => string | undefined,
): Promise<() => void> {
  /** By address, the oldest first. */
  const open = new Map<string, Set<Socket>>()
  const boundaryOf = (socket: Socket) =>
    deviceBoundary({ intake, logger }, 'device port', socket.remoteAddress ?? '', () => socket.destroy())
  const tls = createTlsServer(deviceTls(trust), (socket) => {
    socket.on('error', () => socket.destroy())
    boundaryOf(socket).run(() => take(socket, socket.remoteAddress ?? ''))
  })
  // The TLS socket may be closed by now; only the TCP socket below it remembers the address.
  tls.on('tlsClientError', (error, socket: Socket & { _parent?: Socket }) =>
    intake.drop(socket._parent?.remoteAddress ?? '', 'malformed', `TLS handshake failed: ${error.message}`),
  )
  const strangers = new Set<Socket>()
  const refuse = (socket: Socket, address: string): void => {
    if (strangers.size >= strangerLimits.connections || !intake.wantsName(address))
      return void socket.destroy()
    strangers.add(socket)
    socket.on('close', () => strangers.delete(socket)).on('error', () => socket.destroy())
    socket.setTimeout(strangerLimits.ms, () => socket.destroy())
    socket.once(
      'data',
      boundaryOf(socket).guard((first: Buffer) => {
        socket.destroy()
        const name = nameIn(first.subarray(0, strangerLimits.bytes))
        if (name) intake.refusedName(address, name)
      }),
    )
  }
  const accept = (socket: Socket): void => {
    const address = socket.remoteAddress ?? ''
    if (!intake.knows(address)) return void refuse(socket, address)
    const own = (open.get(address) ?? new Set()).add(socket)
    open.set(address, own)
    const [oldest] = own
    if (own.size > maxConnections.ofAddress && oldest) {
      own.delete(oldest)
      oldest.destroy()
      intake.drop(address, 'too-many-connections', 'the oldest connection of this address was closed')
    }
    socket.on('close', () => {
      own.delete(socket)
      if (own.size === 0) open.delete(address)
    })
    socket.on('error', () => socket.destroy())
    socket.once(
      'data',
      boundaryOf(socket).guard((first: Buffer) => {
        socket.pause()
        socket.unshift(first)
        if (first[0] === tlsHandshake) {
          tls.setSecureContext(deviceTls(trust))
          tls.emit('connection', socket)
          return
        }
        take(socket, address)
        socket.resume()
      }),
    )
  }
  const server = createServer({ keepAlive: true }, (socket) => boundaryOf(socket).run(() => accept(socket)))
  server.maxConnections = maxConnections.all
  server.on('drop', (client) =>
    intake.drop(client?.remoteAddress ?? '', 'too-many-connections', 'the port has too many connections'),
  )
  server.listen(port, host)
  await once(server, 'listening')
  server.on('error', (error) => logger.error({ err: error }, 'a device could not connect'))
  return () => {
    server.close()
    for (const own of [...open.values(), strangers]) for (const socket of own) socket.destroy()
  }
}
