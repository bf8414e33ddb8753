/** What the SDK needs in Node besides client.ts: sockets and requests that trust the facility's own CA. */
import { X509Certificate } from 'node:crypto'
import type { ClientRequest } from 'node:http'
import { Agent, request as httpsRequest } from 'node:https'
import type { Socket } from 'node:net'
import { type PeerCertificate, TLSSocket } from 'node:tls'
import { WebSocket } from 'ws'
import type { Fetch } from './api.ts'
import { type Client, type ClientOptions, connect } from './client.ts'
import { UnreachableError } from './errors.ts'
import { NodeList } from './node-list.ts'
import type { OpenSocket, SocketLike } from './socket.ts'

/** Largest answer that is read; the audit's export, 5000 lines, is the largest there is. */
const maxAnswerBytes = 64 * 1024 * 1024
const requestTimeoutMs = 30_000
/** A node closes an idle connection after 30 s, and a request that is sent at that moment fails. */
const idleMs = 15_000
/** TLS set up with a node that may be busy; as long as a node waits for it by default. */
const connectTimeoutMs = 10_000
/** The same while another address waits for its turn: a partitioned node says nothing. */
const moveOnMs = 2_000
/** Largest message taken from a node: a page of 200 of the largest texts with every character escaped. */
const maxMessageBytes = 64 * 1024 * 1024

export interface NodeTrust {
  /** Name and version of the program, for the node's list of sessions. */
  userAgent?: string
  /** PEM of the facility's CA; Node's own list of public authorities when absent. */
  ca?: string
  /** Decides, instead of its name, whether a node of the facility will do. Only together with `ca`. */
  checkNode?: (host: string, certificate: PeerCertificate) => Error | undefined
  /** Time for setting up TLS, ms; by default 10 s, or 2 s while another address waits for its turn. */
  connectMs?: number
  /** Told of the node's certificate, with those that came behind it, whenever one was checked. */
  onCertificate?: (certificate: X509Certificate) => void
}

export interface NodeDiscovery {
  /**
   * Finds addresses of further nodes of the same facility, for example on the LAN; asked when no known node answers. Whom
   * it finds still has to show a certificate of `ca`. Without effect on a shared list.
   */
  discover?: () => Promise<string[]>
}

/** `connect` for Node: trusts `ca` and nothing else. */
export function connectNode(options: ClientOptions & NodeTrust & NodeDiscovery): Client {
  const { discover, backoff } = options
  const urls = NodeList.of(options.urls, { ...(backoff && { backoff }), ...(discover && { discover }) })
  return connect({ openSocket: nodeSocket(options), ...options, urls })
}

/** Opens WebSockets that trust `ca`. */
export function nodeSocket(trust: NodeTrust): OpenSocket {
  return (url) => {
    const socket = new WebSocket(url, {
      ...(trust.ca === undefined ? {} : { ca: trust.ca }),
      ...(trust.userAgent === undefined ? {} : { headers: { 'user-agent': trust.userAgent } }),
      minVersion: 'TLSv1.3',
      maxPayload: maxMessageBytes,
      // A message is small and wants to leave now; compressing costs memory for every connection.
      perMessageDeflate: false,
    })
    socket.once('error', (error: NodeJS.ErrnoException) => {
      error.message += hintOf(error)
    })
    let line: Socket | undefined
    socket.once('upgrade', (answer) => {
      line = answer.socket
      tellCertificate(trust, line)
    })
    return Object.assign(socket, { bytesReceived: () => line?.bytesRead }) as unknown as SocketLike
  }
}

/**
 * A fetch over node:https that trusts `ca`, with connections kept for the next request. Node's global fetch takes no
 * CA of its own.
 */
export function createNodeFetch(trust: NodeTrust): Fetch & Disposable {
  const agent = new Agent({
    keepAlive: true,
    timeout: idleMs,
    minVersion: 'TLSv1.3',
    ...(trust.ca === undefined ? {} : { ca: trust.ca }),
    ...(trust.ca !== undefined && trust.checkNode ? { checkServerIdentity: trust.checkNode } : {}),
  })
  const send: Fetch = (url, init) =>
    new Promise((resolve, reject) => {
      /** Whether the request may have left: nothing is written before TLS is set up. */
      let isConnected = false
      const fail = (cause: Error): void =>
        reject(
          new UnreachableError(`${new URL(url).origin} cannot be reached: ${cause.message}${hintOf(cause)}`, {
            cause,
            mayHaveArrived: isConnected,
          }),
        )
      const body =
        init.body instanceof ArrayBuffer ? Buffer.from(init.body) : (init.body as string | undefined)
      const request = httpsRequest(
        url,
        {
          agent,
          method: init.method ?? 'GET',
          headers: {
            ...(trust.userAgent === undefined ? {} : { 'user-agent': trust.userAgent }),
            ...Object.fromEntries(new Headers(init.headers)),
            ...(body === undefined ? {} : { 'content-length': Buffer.byteLength(body) }),
          },
          timeout: requestTimeoutMs,
          ...(init.signal ? { signal: init.signal } : {}),
        },
        (answer) => {
          const chunks: Buffer[] = []
          let bytes = 0
          answer.on('data', (chunk: Buffer) => {
            bytes += chunk.length
            if (bytes > maxAnswerBytes)
              request.destroy(new Error(`its response exceeds ${maxAnswerBytes} bytes`))
            else chunks.push(chunk)
          })
          answer.on('error', fail)
          answer.on('end', () => {
            const headers = new Headers()
            for (const [name, value] of Object.entries(answer.headers))
              if (typeof value === 'string') headers.set(name, value)
            const status = answer.statusCode ?? 500
            const empty = status === 204 || status === 304
            resolve(new Response(empty ? null : Buffer.concat(chunks), { status, headers }))
          })
        },
      )
      onceConnected(request, trust.connectMs ?? connectLimitMs(init.hasNext), (socket) => {
        isConnected = true
        tellCertificate(trust, socket)
      })
      request.on('timeout', () =>
        request.destroy(new Error(`no response within ${requestTimeoutMs / 1000} s`)),
      )
      request.on('error', fail)
      request.end(body)
    })
  return Object.assign(send, { [Symbol.dispose]: () => agent.destroy() })
}

function tellCertificate({ onCertificate }: NodeTrust, socket: Socket | undefined): void {
  if (onCertificate === undefined || !(socket instanceof TLSSocket) || socket.isSessionReused()) return
  const certificate = socket.getPeerX509Certificate()
  if (certificate) onCertificate(certificate)
}

const connectLimitMs = (hasNext = false): number => (hasNext ? moveOnMs : connectTimeoutMs)

/** Bounds the time for setting up TLS, and calls `connected` when it is done, with its socket, or was for a request before. */
function onceConnected(
  request: ClientRequest,
  connectMs: number,
  connected: (socket?: TLSSocket) => void,
): void {
  request.on('socket', (socket) => {
    if (request.reusedSocket || !(socket instanceof TLSSocket)) {
      connected()
      return
    }
    const timer = setTimeout(
      () => request.destroy(new Error(`no connection within ${connectMs / 1000} s`)),
      connectMs,
    )
    socket.once('secureConnect', () => {
      clearTimeout(timer)
      connected(socket)
    })
    request.once('close', () => clearTimeout(timer))
  })
}

const otherCa =
  "; the CA to trust is at the node's /ca.pem, or is your organization's CA if this name has a site certificate"
const hints: Record<string, string> = {
  ERR_TLS_CERT_ALTNAME_INVALID:
    '; use a name listed in the certificate, or add this name to the node with --public-names',
  SELF_SIGNED_CERT_IN_CHAIN: otherCa,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: otherCa,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: otherCa,
}

const hintOf = ({ code = '' }: NodeJS.ErrnoException): string => hints[code] ?? ''

/**
 * Fetches the CA that a node offers, over a connection that trusts nobody yet. Nothing secret goes over it. Before
 * the CA is used, a person must compare its fingerprint with the one on the node's console.
 * @param hasNext whether another address is tried when this one cannot be reached
 * @returns the first certificate alone: its fingerprint says nothing of others that stand behind it
 */
export function fetchUntrustedCa(
  origin: string,
  { connectMs, hasNext }: { connectMs?: number | undefined; hasNext?: boolean } = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const fail = (message: string, cause?: unknown): void =>
      reject(new UnreachableError(`${origin} cannot be reached: ${message}`, { cause }))
    const request = httpsRequest(
      `${origin}/ca.pem`,
      {
        timeout: requestTimeoutMs,
        agent: false,
        rejectUnauthorized: false,
        minVersion: 'TLSv1.3',
      },
      (answer) => {
        let text = ''
        answer.setEncoding('utf8')
        answer.on('data', (chunk: string) => {
          text += chunk
          if (text.length > maxAnswerBytes) request.destroy(new Error('its CA certificate is too large'))
        })
        answer.on('error', (error) => fail(error.message, error))
        answer.on('end', () => {
          try {
            resolve(new X509Certificate(text).toString())
          } catch (error) {
            fail(`/ca.pem returned HTTP ${answer.statusCode} and no certificate`, error)
          }
        })
      },
    )
    onceConnected(request, connectMs ?? connectLimitMs(hasNext), () => {})
    request.on('timeout', () => request.destroy(new Error(`no response within ${requestTimeoutMs / 1000} s`)))
    request.on('error', (error) => fail(error.message, error))
    request.end()
  })
}
