/**
 * TLS between nodes, and the one rule by which either side knows the other. TLS 1.3 alone; both sides show a certificate, whose
 * common name is the id of a node. A node is who has the key that its row pins: who issued the certificate, and when it
 * ends, proves nothing, because every node that ever was a member could issue one.
 *
 * Until a member has pinned a key in its row, a certificate of the interconnect authority counts.
 */
import { Agent, type AgentOptions } from 'node:https'
import type { Duplex } from 'node:stream'
import { type ConnectionOptions, connect, type SecureContextOptions, type TLSSocket } from 'node:tls'
import { keyHash } from '../trust/certificates.ts'
import { peerBounds } from './bounds.ts'

/** PEM: this node's certificate of the interconnect authority, its key, and the authorities that it accepts. */
export interface PeerMaterial {
  key: string
  certificate: string
  authority: string
}

/** What this node knows of another one. */
export interface PinnedNode {
  nodeId: string
  /** SHA-256 of its public key, hex; null: it has not told one yet. */
  peerKey: string | null
}

/** What the other end of a connection has shown. */
export interface ShownIdentity {
  nodeId: string
  /** SHA-256 of its public key, hex. */
  key: string
  /** Why its certificate is not one of the interconnect authority; null: it is. */
  distrusted: string | null
}

/** Safe against who records today and has a quantum computer later; the second for a side that lacks the first. */
const keyExchanges = 'X25519MLKEM768:X25519'

export function peerContext(material: PeerMaterial): SecureContextOptions {
  return {
    key: material.key,
    cert: material.certificate,
    ca: material.authority,
    minVersion: 'TLSv1.3',
    ecdhCurve: keyExchanges,
  }
}

/** The rule: whether what was shown is this node. */
export function isNode(shown: ShownIdentity, known: PinnedNode): boolean {
  if (shown.nodeId !== known.nodeId) return false
  return known.peerKey === null ? shown.distrusted === null : shown.key === known.peerKey
}

const shownBySocket = new WeakMap<TLSSocket, ShownIdentity | null>()

/** What the other end has shown; null when that names no node. TLS has seen that it has the key. */
export function shownBy(socket: TLSSocket): ShownIdentity | null {
  const known = shownBySocket.get(socket)
  if (known !== undefined) return known
  let shown: ShownIdentity | null = null
  try {
    shown = readIdentity(socket)
  } catch {
    // Anybody can make a certificate, also one without a subject. This runs in listeners, where a throw ends the process.
  }
  shownBySocket.set(socket, shown)
  return shown
}

function readIdentity(socket: TLSSocket): ShownIdentity | null {
  const certificate = socket.getPeerX509Certificate()
  const names = certificate?.subject.split('\n').filter((line) => line.startsWith('CN=')) ?? []
  const nodeId = names[0]?.slice('CN='.length) ?? ''
  if (certificate === undefined || names.length !== 1 || nodeId === '') return null
  if (nodeId.length > peerBounds.nameLength) return null
  // A string, whatever the types say.
  const problem = socket.authorized ? null : String(socket.authorizationError)
  return { nodeId, key: keyHash(certificate), distrusted: problem }
}

/** Raised before anything is sent to a node that is not the one that was meant. */
class WrongNodeError extends Error {
  readonly code: 'HOLDFAST_WRONG_NODE' | 'HOLDFAST_WRONG_KEY'
  constructor(known: PinnedNode, shown: ShownIdentity | null) {
    const isOther = shown?.nodeId !== known.nodeId
    super(
      isOther
        ? `node ${shown?.nodeId ?? 'without a name'} answered instead of ${known.nodeId}`
        : `its key does not match its registered key${known.peerKey === null ? ` (${shown?.distrusted})` : ''}`,
    )
    this.name = 'WrongNodeError'
    this.code = isOther ? 'HOLDFAST_WRONG_NODE' : 'HOLDFAST_WRONG_KEY'
  }
}

type Connected = (error: Error | null, socket: Duplex) => void

/**
 * Connects to one node, and hands the connection over once that node has proved who it is: nothing is sent to another one
 * at its address.
 */
export function connectTo(known: PinnedNode, material: () => PeerMaterial) {
  return (where: ConnectionOptions, connected: Connected): undefined => {
    const socket = connect({
      ...peerContext(material()),
      host: where.host ?? '',
      port: Number(where.port),
      // `isNode` decides, below.
      rejectUnauthorized: false,
      // The name in the handshake would be an address at best.
      servername: '',
      checkServerIdentity: () => undefined,
    })
    const end = (error: Error) => socket.destroy(error)
    const late = setTimeout(() => {
      end(Object.assign(new Error('connection timed out'), { code: 'HOLDFAST_NO_CONNECTION' }))
    }, peerBounds.connectMs)
    const failed = (error: Error) => {
      clearTimeout(late)
      connected(error, socket)
    }
    socket.once('error', failed)
    socket.once('secureConnect', () => {
      clearTimeout(late)
      const shown = shownBy(socket)
      if (shown === null || !isNode(shown, known)) {
        end(new WrongNodeError(known, shown))
        return
      }
      socket.removeListener('error', failed)
      connected(null, socket)
    })
  }
}

/** Keeps connections to one node. */
export class PeerAgent extends Agent {
  readonly #connect: ReturnType<typeof connectTo>

  constructor(known: PinnedNode, material: () => PeerMaterial, options: AgentOptions) {
    // A resumed session would skip the handshake that proves the key.
    super({ ...options, maxCachedSessions: 0 })
    this.#connect = connectTo(known, material)
  }

  override createConnection(where: ConnectionOptions, connected?: Connected): undefined {
    return this.#connect(where, connected ?? (() => {}))
  }
}
