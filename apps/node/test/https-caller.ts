import type { IncomingHttpHeaders } from 'node:http'
import { Agent, request as httpsRequest } from 'node:https'
import type { Fetch } from '@holdfast/api/client/api'
import { httpBounds } from '../src/http/limits/bounds.ts'

export interface Answer {
  status: number
  headers: IncomingHttpHeaders
  body: string
}

export interface CallOptions {
  method?: string
  headers?: Record<string, string>
  body?: string | Buffer<ArrayBuffer>
  /** For fetching the CA itself. */
  trustNobody?: boolean
}

/** HTTPS from one loopback address. On Linux any process may use any of them. */
export interface HttpsCaller {
  readonly localAddress: string
  call(path: string, options?: CallOptions): Promise<Answer>
  fetch: Fetch
  close(): void
}

/**
 * A node that stalls while its keep-alive timeout expires closes the connection, even if a request has arrived meanwhile. The
 * caller therefore closes idle connections long before. Without a timeout, Node's agent would keep them for ever.
 */
const idleMs = httpBounds.keepAliveMs / 2

export function httpsCaller(options: {
  port: () => number
  ca: () => string
  localAddress: string
  /** Repeats a request whose idle connection the node closed at the same moment, which a test clock makes likely. */
  retriesIdleClose?: boolean
}): HttpsCaller {
  const { localAddress } = options
  const agent = new Agent({ keepAlive: true, timeout: idleMs })
  const call: HttpsCaller['call'] = (path, callOptions = {}) =>
    new Promise<Answer>((resolve, reject) => {
      const { method = 'GET', headers = {}, body, trustNobody } = callOptions
      const request = httpsRequest(
        {
          host: '127.0.0.1',
          port: options.port(),
          path,
          method,
          headers: {
            ...headers,
            ...(body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) }),
          },
          localAddress,
          agent,
          ...(trustNobody ? { rejectUnauthorized: false } : { ca: options.ca() }),
        },
        (response) => {
          const chunks: Buffer[] = []
          response.on('data', (chunk: Buffer) => chunks.push(chunk))
          response.on('error', reject)
          response.on('end', () =>
            resolve({
              status: response.statusCode ?? 0,
              headers: response.headers,
              body: Buffer.concat(chunks).toString(),
            }),
          )
        },
      )
      request.on('error', (error: NodeJS.ErrnoException) => {
        if (options.retriesIdleClose && request.reusedSocket && error.code === 'ECONNRESET')
          resolve(call(path, callOptions))
        else reject(error)
      })
      request.end(body)
    })
  const fetch: Fetch = async (url, init) => {
    const { pathname, search } = new URL(url)
    const answer = await call(`${pathname}${search}`, {
      method: init.method ?? 'GET',
      headers: Object.fromEntries(new Headers(init.headers)),
      ...(typeof init.body === 'string' ? { body: init.body } : {}),
    })
    const known = ['date', 'retry-after'].flatMap((name) => {
      const value = answer.headers[name]
      return typeof value === 'string' ? [[name, value] as const] : []
    })
    return new Response(answer.body, {
      status: answer.status,
      headers: { 'content-type': 'application/json', ...Object.fromEntries(known) },
    })
  }
  return { localAddress, call, fetch, close: () => agent.destroy() }
}
