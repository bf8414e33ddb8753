/**
 * tRPC over WebSocket: subscriptions of the admin UI, each with the browser's cookie session.
 *
 * 1. The upgrade needs our own Origin and a live session.
 * 2. Only subscriptions run here; queries and mutations are HTTP calls, whose session is looked up for each.
 * 3. Every session is looked at again at an interval, and closed at once by closeSessions().
 */

import type { IncomingMessage } from 'node:http'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { allowed } from '@holdfast/api/contract/policy'
import { internalErrorCloseCode } from '@holdfast/api/contract/protocol'
import { appRouter } from '@holdfast/api/router'
import { type Encoder, getWSConnectionHandler } from '@trpc/server/adapters/ws'
import type { WebSocket, WebSocketServer } from 'ws'
import { ErrorBoundary } from '../../platform/error-boundary.ts'
import type { Budgets } from '../../services/messaging/budgets/budgets.ts'
import type { Credentials, HttpDependencies } from '../dependencies.ts'
import { httpBounds } from '../limits/bounds.ts'
import { originOf } from '../request.ts'
import { turnOf } from './trpc-context.ts'

interface Watcher {
  socket: WebSocket
  caller: Caller
  credentials: Credentials
  request: IncomingMessage
  /** Ids of the subscriptions that were asked for and have not ended. */
  subscriptions: Set<unknown>
}

export class TrpcSockets {
  readonly #dependencies: HttpDependencies
  readonly #server: WebSocketServer
  readonly #watchers = new Set<Watcher>()
  /** Sockets that are open or being upgraded. */
  #slots = 0

  constructor(dependencies: HttpDependencies, server: WebSocketServer) {
    this.#dependencies = dependencies
    this.#server = server
  }

  /**
   * Holds a place for a subscriber; the function that it returns gives it back. The last places are for those who look after
   * the facility.
   * @throws HoldfastError `busy`; `rate-limited` when the person has too many
   */
  hold({ personId, role }: Caller): () => void {
    const reserved = allowed('overview.status', role) ? 0 : httpBounds.trpcSocketsForStaff
    if (this.#slots >= httpBounds.trpcSockets - reserved)
      throw new HoldfastError('busy', 'Too many subscribers; try again later.')
    const release = this.#dependencies.budgets.hold('liveSockets', personId)
    this.#slots += 1
    return () => {
      release()
      this.#slots -= 1
    }
  }

  /** Takes over a socket whose upgrade was accepted for `caller`. */
  accept(socket: WebSocket, request: IncomingMessage, caller: Caller, credentials: Credentials): void {
    const watcher: Watcher = { socket, caller, credentials, request, subscriptions: new Set() }
    this.#watchers.add(watcher)
    socket.once('close', () => this.#watchers.delete(watcher))
    socket.on('message', () => chargeMessage(watcher, this.#dependencies.budgets))
    const context = { transport: 'trpc', person: caller.personId }
    const boundary = new ErrorBoundary(this.#dependencies.logger, context, () =>
      socket.close(internalErrorCloseCode),
    )
    const connect = getWSConnectionHandler({
      wss: this.#server,
      router: appRouter,
      keepAlive: { enabled: true, pingMs: httpBounds.trpcPingMs, pongWaitMs: httpBounds.trpcPongWaitMs },
      experimental_encoder: boundedEncoder(watcher, this.#dependencies.budgets, boundary),
      createContext: () => ({
        services: this.#dependencies.services,
        caller,
        refusal: null,
        lapse: () => this.#dependencies.lapseOf(caller),
        origin: originOf(request),
        turn: () => turnOf(this.#dependencies, caller, request),
        setSessionCookie: onlyOverHttp,
        callAs: onlyOverHttp,
      }),
      onError: ({ error, path }) => {
        if (error.code !== 'INTERNAL_SERVER_ERROR' || error.cause instanceof HoldfastError) return
        this.#dependencies.logger.error(
          { err: error.cause ?? error, procedure: path },
          'a subscription failed',
        )
      },
    })
    connect(socket, request)
    // The adapter adds its own listeners.
    const listeners = socket.listeners('message')
    socket.removeAllListeners('message')
    for (const listener of listeners)
      socket.on(
        'message',
        boundary.guard((...message) => listener.apply(socket, message)),
      )
  }

  /** Closes every socket of a session that `ended` names, at once. */
  closeSessions(ended: (caller: Caller) => boolean): void {
    for (const watcher of this.#watchers) {
      if (ended(watcher.caller)) watcher.socket.close(closeCodes.revoked, 'session ended')
    }
  }

  /** Closes every socket; the browsers come back and are told what holds then. */
  closeAll(): void {
    for (const { socket } of this.#watchers) socket.close(closeCodes.shuttingDown, 'the node is unavailable')
  }

  /** Looks at every session again; closes those that ended or whose person has another role now. */
  async checkSessions(): Promise<void> {
    for (const watcher of [...this.#watchers]) {
      if (!(await this.#stillLives(watcher)))
        watcher.socket.close(closeCodes.unauthenticated, 'session ended')
    }
  }

  async #stillLives(watcher: Watcher): Promise<boolean> {
    try {
      const now = await this.#dependencies.authenticate(watcher.credentials, originOf(watcher.request))
      return now.role === watcher.caller.role
    } catch (error) {
      // A node that cannot look now (a busy database, say) does not end sessions for it.
      return !(error instanceof HoldfastError) || error.code === 'busy'
    }
  }
}

/** JSON that lets subscriptions pass and keeps their number and the socket's queue bounded. */
function boundedEncoder(watcher: Watcher, budgets: Budgets, boundary: ErrorBoundary): Encoder {
  return {
    decode: (data) => {
      if (typeof data !== 'string') throw new HoldfastError('bad-request', 'Send JSON as text.')
      if (watcher.socket.readyState !== watcher.socket.OPEN) return []
      const message: unknown = JSON.parse(data)
      if (!Array.isArray(message)) return onlySubscriptions(message, watcher)
      // The message has counted as one.
      if (message.length > 1) budgets.spend('calls', watcher.caller.personId, message.length - 1)
      return message.map((part) => onlySubscriptions(part, watcher))
    },
    encode: (message) => {
      forgetEnded(message, watcher)
      // A browser that does not read costs memory; it reconnects and subscribes again.
      if (watcher.socket.bufferedAmount > limits.connectionQueueBytes) watcher.socket.terminate()
      // The adapter also encodes in its last `catch`, where an error would be an unhandled rejection. A closing socket sends nothing.
      let text = ''
      boundary.run(() => {
        text = JSON.stringify(message)
      })
      return text
    },
  }
}

/** A page subscribes a few times and then listens: a person who is over the budget here is cut off, and comes back. */
function chargeMessage({ socket, caller }: Watcher, budgets: Budgets): void {
  if (socket.readyState !== socket.OPEN) return
  try {
    budgets.demand('calls', caller.personId)
  } catch {
    socket.close(closeCodes.tooMany, 'too many calls')
  }
}

/** Asked for as a subscription, a query or mutation does not exist: tRPC answers not-found and runs nothing. */
function onlySubscriptions(message: unknown, watcher: Watcher): unknown {
  if (typeof message !== 'object' || message === null || !('method' in message)) return message
  if (message.method === 'subscription.stop') return message
  watcher.subscriptions.add('id' in message ? message.id : null)
  if (watcher.subscriptions.size > httpBounds.subscriptionsPerSocket) {
    watcher.socket.close(closeCodes.tooMany, 'too many subscriptions')
    throw new HoldfastError('too-many', 'Too many subscriptions on one connection.')
  }
  return { ...message, method: 'subscription' }
}

/** A subscription ends with `stopped` or with an error. */
function forgetEnded(message: unknown, watcher: Watcher): void {
  if (typeof message !== 'object' || message === null || !('id' in message)) return
  const ended =
    'error' in message ||
    ('result' in message && (message.result as { type?: string } | undefined)?.type === 'stopped')
  if (ended) watcher.subscriptions.delete(message.id)
}

function onlyOverHttp(): never {
  throw new HoldfastError('bad-request', 'Send this call over HTTP.')
}
