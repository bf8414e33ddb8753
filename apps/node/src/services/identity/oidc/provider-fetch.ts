/** HTTPS requests to the provider. Node's `fetch` accepts no CA for a single request, and hides why TLS failed. */
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { connect } from 'node:tls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Clock } from '../../../platform/clock.ts'
import { certificateProblem, quote } from '../../../trust/certificate-problem.ts'
import { tlsClientOptions } from '../../../trust/tls-client.ts'

type Phase = 'connect' | 'handshake' | 'transfer'

const timeoutMs = 5000
const maxResponseBytes = 1024 * 1024

/** The provider gave no complete HTTP response. */
export class ProviderUnreachable extends HoldfastError {
  constructor(message: string) {
    super('busy', message)
  }
}

export type ProviderFetch = (
  url: string,
  init?: { method?: string; headers?: Record<string, string>; body?: unknown },
) => Promise<Response>

/** Follows no redirects, so that the node connects only to the issuer and the endpoints that it announces. */
export function providerFetch(ca: string | null, clock: Pick<Clock, 'now'>): ProviderFetch {
  return async (target, { method = 'GET', headers = {}, body } = {}) => {
    const url = new URL(target)
    const host = url.hostname.replace(/^\[|\]$/g, '')
    const signal = AbortSignal.timeout(timeoutMs)
    let phase: Phase = 'connect'
    const socket = connect({
      host,
      port: Number(url.port || 443),
      ...tlsClientOptions({ host, ca, callerVerifies: true }),
    })
    socket.on('error', () => {})
    socket.once('connect', () => {
      phase = 'handshake'
    })
    try {
      await once(socket, 'secureConnect', { signal })
      if (!socket.authorized)
        throw new ProviderUnreachable(
          certificateProblem(socket, { host, noun: 'provider' }, clock.now()).message,
        )
      phase = 'transfer'
      const sent = request(url, { method, headers, signal, createConnection: () => socket, defaultPort: 443 })
      sent.on('error', () => {}).end(body == null ? undefined : String(body))
      const [response] = (await once(sent, 'response')) as [IncomingMessage]
      return await responseOf(response, url.host)
    } catch (error) {
      if (error instanceof ProviderUnreachable) throw error
      throw new ProviderUnreachable(explain(phase, url.host, signal.aborted ? null : (error as Error)))
    } finally {
      socket.destroy()
    }
  }
}

/** @param error null for a timeout */
function explain(phase: Phase, address: string, error: NodeJS.ErrnoException | null): string {
  const within = error ? '' : ` within ${timeoutMs / 1000} s`
  const code = error?.code ?? ''
  if (phase === 'transfer')
    return `${address} sent no complete HTTP response${within}. Check that the provider is running at this address.`
  if (phase === 'handshake')
    return `${address} did not complete the TLS handshake${within}. Check that the port uses TLS 1.2 or later and requires no client certificate.`
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return `The host name of ${address} does not resolve. Check the name and DNS.`
  if (code === 'ECONNREFUSED')
    return `${address} refused the connection. Check the port and that the provider is running.`
  return error
    ? `${address} is unreachable (${code || quote(error.message)}). Check the address and the route.`
    : `${address} did not respond${within}. Check the address and the firewall rules.`
}

async function responseOf(response: IncomingMessage, address: string): Promise<Response> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > maxResponseBytes)
      throw new ProviderUnreachable(`${address} sent a response larger than 1 MB.`)
    chunks.push(chunk)
  }
  const headers = Object.entries(response.headersDistinct).flatMap(([name, values = []]) =>
    values.map((value): [string, string] => [name, value]),
  )
  return new Response(bytes > 0 ? Buffer.concat(chunks) : null, {
    status: response.statusCode ?? 502,
    headers,
  })
}
