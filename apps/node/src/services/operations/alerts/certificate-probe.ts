/** Reads the certificate chain of one of the site's servers. It sends no data or credentials, so the chain need not be trusted. */
import { X509Certificate } from 'node:crypto'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { isIP } from 'node:net'
import { type ConnectionOptions, connect, TLSSocket } from 'node:tls'
import type { Clock } from '../../../platform/clock.ts'
import { chainOf } from '../../../trust/certificate-problem.ts'
import { tlsClientOptions } from '../../../trust/tls-client.ts'

const timeoutMs = 10_000
const addressesPerName = 8

export interface TlsServer {
  host: string
  port: number
  /** The protocol of a server that begins without TLS. */
  startTls?: 'smtp' | 'ldap'
}

export interface TlsEndpoint extends TlsServer {
  address: string
}

export const hostPort = (host: string, port: number): string =>
  `${isIP(host) === 6 ? `[${host}]` : host}:${port}`

/** The servers behind one name, such as domain controllers, each have their own certificate. @throws if the name does not resolve */
export async function endpointsOf(server: TlsServer): Promise<TlsEndpoint[]> {
  const addresses = (await lookup(server.host, { all: true })).map(({ address }) => address)
  return [...new Set(addresses)]
    .sort()
    .slice(0, addressesPerName)
    .map((address) => ({ ...server, address }))
}

/** @returns the server's own certificate first; null if the handshake failed */
export async function fetchChain(
  endpoint: TlsEndpoint,
  clock: Pick<Clock, 'now'>,
  signal: AbortSignal,
): Promise<X509Certificate[] | null> {
  if (signal.aborted) return null
  const ended = new AbortController()
  const end = () => ended.abort()
  const timer = setTimeout(end, timeoutMs)
  signal.addEventListener('abort', end)
  try {
    const socket = await Promise.race([handshake(endpoint, clock, ended.signal), once(ended.signal, 'abort')])
    if (!(socket instanceof TLSSocket)) return null
    return [...chainOf(socket.getPeerCertificate(true))].flatMap(({ raw }) =>
      raw ? [new X509Certificate(raw)] : [],
    )
  } catch {
    // The server's own client reports connection failures.
    return null
  } finally {
    clearTimeout(timer)
    signal.removeEventListener('abort', end)
    end()
  }
}

/** @param ended closes the connection */
async function handshake(
  { host, address, port, startTls }: TlsEndpoint,
  clock: Pick<Clock, 'now'>,
  ended: AbortSignal,
): Promise<unknown> {
  const tls = tlsClientOptions({ host, callerVerifies: true })
  if (startTls === 'smtp') {
    const { default: SmtpConnection } = await import('nodemailer/lib/smtp-connection')
    ended.throwIfAborted()
    const smtp = new SmtpConnection({ host: address, port, secure: false, requireTLS: true, tls })
    ended.addEventListener('abort', () => smtp.close())
    return await new Promise((resolve, reject) =>
      smtp.on('error', reject).connect(() => resolve(smtp._socket)),
    )
  }
  const options: ConnectionOptions = { host: address, port, ...tls }
  if (startTls === 'ldap') {
    const { LdapConnection } = await import('../../identity/ldap/connection.ts')
    ended.throwIfAborted()
    const timeouts = { connectMs: timeoutMs, requestMs: timeoutMs }
    const ldap = new LdapConnection({ url: `ldap://${hostPort(address, port)}`, ca: null, clock, timeouts })
    const close = () => ldap[Symbol.dispose]()
    ended.addEventListener('abort', close)
    await ldap.connect()
    options.socket = await ldap.startTls()
    // The TLS socket now owns the connection. Node crashes if the socket below it is destroyed during the handshake's callback.
    ended.removeEventListener('abort', close)
  }
  const socket = connect(options).on('error', () => {})
  ended.addEventListener('abort', () => socket.destroy())
  await once(socket, 'secureConnect')
  return socket
}
