/** WebSocket upgrades (RFC 6455): the client protocol and the links of edge nodes. */

import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { shares } from '@holdfast/api/contract/budgets'
import { errorFrame, type HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes, type ServerFrame } from '@holdfast/api/contract/frames'
import { internalErrorCloseCode } from '@holdfast/api/contract/protocol'
import { type WebSocket, WebSocketServer } from 'ws'
import { edgePath } from '../../edge/link/protocol.ts'
import { guardSocket } from '../../platform/socket-guard.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { httpBounds } from '../limits/bounds.ts'
import { countForPerson } from '../limits/open-connections.ts'
import { cookieToken, originOf, pathOf, provenance } from '../request.ts'
import { answerRaw } from './answers.ts'
import { isForeign, isMemberPage } from './other-pages.ts'

export const clientPath = '/client/v1'

/** A broken frame or a lost line; ws closes the socket by itself, and the listener keeps the process alive. */
function ignoreError(): void {}

type Accept = (socket: WebSocket, request: IncomingMessage) => void

/** Every WebSocket is taken by this: one without a listener for errors lets anybody end the process with a broken frame. */
const safely =
  (accept: Accept): Accept =>
  (socket, request) => {
    socket.on('error', ignoreError)
    guardSocket(socket, request.socket)
    accept(socket, request)
  }

/** Within the client protocol, because clients do not see the answer to a refused upgrade. */
const refuse =
  (error: HoldfastError): Accept =>
  (socket) => {
    socket.send(JSON.stringify({ ...errorFrame(error), fatal: true } satisfies ServerFrame))
    socket.close(closeCodes.shuttingDown)
  }

export class Upgrades {
  readonly #dependencies: HttpDependencies
  readonly #clients = new WebSocketServer({
    noServer: true,
    maxFragments: httpBounds.messageFragments,
    perMessageDeflate: false,
    // The gateway raises it to that of the protocol when the client has signed in.
    maxPayload: shares.openBodyBytes.atOnce,
    skipUTF8Validation: false,
  })
  readonly #edges = new WebSocketServer({
    noServer: true,
    maxFragments: httpBounds.messageFragments,
    // One line carries what many clients would: its compression remembers all that it has said.
    perMessageDeflate: true,
    // More as soon as it has shown whose it is.
    maxPayload: shares.openBodyBytes.atOnce,
  })
  #stopping = false

  constructor(dependencies: HttpDependencies) {
    this.#dependencies = dependencies
  }

  get clientCount(): number {
    return this.#clients.clients.size
  }

  /** Handles the server's `upgrade` event. */
  async handle(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const path = pathOf(request)
    const { acceptEdge, others } = this.#dependencies
    const closed = this.#dependencies.closed()
    if (this.#stopping) {
      answerRaw(socket, 503, 'The node is stopping.')
    } else if (path === edgePath && acceptEdge !== undefined && closed === null) {
      const accept: Accept = (line) => acceptEdge(line, originOf(request), request.socket)
      this.#edges.handleUpgrade(request, socket, head, safely(accept))
    } else if (path !== clientPath) {
      answerRaw(socket, 404, 'No WebSocket endpoint at this path.')
    } else if (isForeign(this.#dependencies, request) && !isMemberPage(this.#dependencies, request)) {
      answerRaw(socket, 403, 'Connections from this origin are not allowed.')
    } else if (others?.hasMessages) {
      const away = await others.upgrade(request, socket, head)
      if (away) this.#clients.handleUpgrade(request, socket, head, safely(refuse(away)))
    } else {
      // The gateway says by itself why it lets nobody in: a browser shows no page the answer to a refused upgrade.
      this.#clients.handleUpgrade(request, socket, head, safely(this.#acceptClient))
    }
  }

  /** Tells every WebSocket that the node stops, and takes no more of them. */
  goAway(code: number): void {
    this.#stopping = true
    for (const server of [this.#clients, this.#edges]) {
      for (const socket of server.clients) socket.close(code, 'the node is stopping')
    }
  }

  readonly #acceptClient: Accept = (socket, request) => {
    const { remote, userAgent } = originOf(request)
    // A cookie speaks only for a browser, and a browser always names the origin of a WebSocket.
    const fromOwnPage = request.headers.origin !== undefined && provenance(request) === 'own'
    try {
      this.#dependencies.acceptClient(socket, {
        remote,
        userAgent,
        cookieToken: fromOwnPage ? cookieToken(request) : null,
        pageOrigin: request.headers.origin,
        host: request.headers.host,
        signedIn: countForPerson.bind(null, request.socket),
      })
    } catch (error) {
      this.#dependencies.logger.error({ err: error, remote }, 'a client connection could not be accepted')
      socket.close(internalErrorCloseCode)
    }
  }
}
