/**
 * Requests for a service that another process of this node has. Once admitted (onward.ts), they are handed on as they came, with the credentials of their senders,
 * over a socket that only this node's processes can open: without TLS, and with the client's address in `X-Forwarded-For`.
 */
import { rmSync } from 'node:fs'
import { Agent, type ClientRequest, request as httpRequest, type IncomingMessage } from 'node:http'
import type { Server as HttpsServer } from 'node:https'
import { createServer, type Server } from 'node:net'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Service } from '../../config/config.ts'
import type { Processes } from '../../services/cluster/processes/processes.ts'
import { apiPrefix } from '../api/api.ts'
import { trpcPrefix } from '../api/trpc-http.ts'
import { httpBounds } from '../limits/bounds.ts'
import { countElsewhere } from '../limits/open-connections.ts'
import { decodePath, onwardHeaders } from '../request.ts'
import { answerRaw, whenOver } from '../server/answers.ts'
import { believe, clientAddress } from '../server/client-address.ts'
import { filesPrefix } from '../transfers/file-transfers.ts'
import { uploadPathOf } from '../transfers/upload-targets.ts'
import { putThrough } from './put-through.ts'
import type { Admitted, Onward, WorkerProxy } from './upstream.ts'

export interface ServiceRequestsOptions {
  /** Services of other processes, by the areas of the API that they answer. */
  services: ReadonlyMap<string, Service>
  processes: Pick<Processes, 'others' | 'reach'>
}

/** In the process that clients come to. */
export class ServiceRequests implements WorkerProxy {
  readonly #o: ServiceRequestsOptions
  /** Closes idle connections before the worker does: a request that is sent at that moment would fail. */
  readonly #agent = new Agent({ keepAlive: true, timeout: httpBounds.keepAliveMs / 2 })

  constructor(options: ServiceRequestsOptions) {
    this.#o = options
  }

  /** The other process that has the pages of the browser; null: none has. */
  get pages(): Onward | null {
    return this.#o.processes.others.includes('ui') ? this.#onward('ui') : null
  }

  /** Whether another process takes the connections of clients. */
  get hasMessages(): boolean {
    return this.#o.services.has('messages')
  }

  /**
   * Which other process answers a path; null: none, or it is a page. A batch for several is refused, since the proof of a device
   * is good for the whole request only.
   */
  of(path: string): Onward | HoldfastError | null {
    const [service = null, ...more] = new Set(areasOf(path).map((area) => this.#o.services.get(area)))
    return more.length > 0 ? mixed() : service && this.#onward(service)
  }

  /** All processes know the same sessions. */
  #onward(service: Service): Onward {
    return { handOn: (admitted) => this.#handOn(service, admitted), judges: () => false }
  }

  /** @returns why nobody answers; null: the request is answered */
  async #handOn(service: Service, { request, response, openBody }: Admitted): Promise<HoldfastError | null> {
    const socketPath = await this.#o.processes.reach(service)
    if (socketPath === null) return away(service)
    const asked = this.#ask(socketPath, request)
    // The client may have left meanwhile.
    whenOver(response, () => {
      if (!response.writableFinished) asked.destroy()
    })
    const answer = await new Promise<IncomingMessage | null>((resolve) => {
      asked.once('response', resolve)
      asked.once('error', () => resolve(null))
      if (openBody === null) request.pipe(asked)
      else asked.end(openBody)
    })
    if (answer === null) return away(service)
    response.writeHead(answer.statusCode ?? 502, answer.headers)
    await pipeline(answer, response).catch(() => response.destroy())
    return null
  }

  /** Connections of the client protocol. @returns why nobody takes it; null: it is handed on */
  async upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<HoldfastError | null> {
    socket.on('error', () => {})
    const socketPath = await this.#o.processes.reach('messaging')
    if (socketPath === null) return away('messaging')
    if (socket.destroyed) return null
    const asked = this.#ask(socketPath, request)
    asked.once('error', () => answerRaw(socket, 503, away('messaging').message))
    asked.once('response', ({ statusCode = 502 }) => answerRaw(socket, statusCode, 'Connection refused.'))
    putThrough(asked, socket, head)
    asked.once('upgrade', (_, line, first) => countElsewhere(socket, line, first))
    asked.end()
    return null
  }

  #ask(socketPath: string, request: IncomingMessage): ClientRequest {
    const { method, url: path } = request
    return httpRequest({
      agent: this.#agent,
      socketPath,
      method,
      path,
      // The name of an edge node may have any letters.
      headers: {
        ...onwardHeaders(request),
        'x-forwarded-for': encodeURIComponent(clientAddress(request.socket)),
      },
    })
  }
}

const away = (service: Service) =>
  new HoldfastError('busy', `This node's worker process for the ${service} service is not running.`, {
    retryAfterMs: 1000,
  })

const mixed = () =>
  new HoldfastError(
    'bad-request',
    'The calls in this batch are handled by different processes. Send them separately.',
  )

/** The areas of the API that a request is about: one for each call. */
function areasOf(path: string): string[] {
  if (path.startsWith(filesPrefix)) return [uploadPathOf(path)?.purpose ?? 'files']
  const prefix = [trpcPrefix, apiPrefix].find((each) => path.startsWith(each))
  const calls = prefix === undefined ? [] : decodePath(path.slice(prefix.length)).split(',')
  return calls.map((call) => call.split('.')[0] ?? '')
}

/** In the process that has a service: takes what is handed on. */
export async function takeRequests(socketPath: string, server: HttpsServer): Promise<Server> {
  rmSync(socketPath, { force: true })
  const own = createServer((socket) => {
    believe(socket)
    server.emit('secureConnection', socket)
  })
  await new Promise<void>((resolve, reject) => {
    own.once('error', reject)
    own.listen(socketPath, resolve)
  })
  return own
}
