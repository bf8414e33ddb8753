import { createHash, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { refusalOf } from '@holdfast/api/contract/access'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Secret } from '../../config/secrets.ts'
import { admitCaller, findCaller } from '../api/trpc-context.ts'
import type { HttpDependencies, TlsMaterial } from '../dependencies.ts'
import { noFacility } from '../errors.ts'
import { headerToken } from '../request.ts'
import type { CaFile } from '../static/ca-files.ts'
import { answer, answerJson } from './answers.ts'

/** The process answers: nothing is looked at, so that an orchestrator does not restart a node that is merely busy. */
export function health(response: ServerResponse): void {
  // A page that signs out checks which of the facility's other addresses respond.
  response.setHeader('Cross-Origin-Resource-Policy', 'cross-origin')
  answer(response, { body: 'ok\n' })
}

export function ready(dependencies: HttpDependencies, response: ServerResponse): void {
  const state = dependencies.readiness()
  answerJson(response, state, state.ready ? 200 : 503)
}

/** The health check for routing: the node can take an alarm, if only into its spool. */
export function traffic(dependencies: HttpDependencies, response: ServerResponse): void {
  const reason = dependencies.readiness().reason ?? dependencies.trafficRefusal()
  answerJson(response, { traffic: reason === null, reason }, reason === null ? 200 : 503)
}

/** The health check for load balancers: the node is ready and can store a message now. */
export function writable(dependencies: HttpDependencies, response: ServerResponse): void {
  const state = dependencies.readiness()
  const refusal = dependencies.isSetUp() ? dependencies.trafficRefusal() : noFacility
  const reason = state.reason ?? refusal ?? state.readOnly ?? dependencies.diskRefusal?.() ?? null
  const isWritable = state.ready && reason === null
  answerJson(response, { writable: isWritable, ready: state.ready, reason }, isWritable ? 200 : 503)
}

export function wellKnown(dependencies: HttpDependencies, response: ServerResponse): void {
  answerJson(response, dependencies.wellKnown())
}

export function caCertificate({ type, name, body }: CaFile, response: ServerResponse): void {
  response.setHeader('Content-Disposition', `attachment; filename="${name}"`)
  answer(response, { type, body })
}

export async function embeddedCa(tls: TlsMaterial, response: ServerResponse): Promise<void> {
  const body = tls.embeddedCa ? await tls.embeddedCa() : tls.ca
  if (body === null)
    throw new HoldfastError(
      'not-found',
      'This node does not have the CA key. Download the file from a core node.',
    )
  caCertificate({ type: 'application/x-pem-file', name: 'holdfast-ca-embedded.pem', body }, response)
}

export const picturesPrefix = '/pictures/'

/** A profile picture by its digest. Each node serves its own copy, so this works during an outage. */
export async function picture(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  response: ServerResponse,
  path: string,
): Promise<void> {
  await admitCaller(dependencies, request, 'profiles.picture')
  const found = dependencies.services.profiles.picture(path.slice(picturesPrefix.length))
  if (found === null) throw new HoldfastError('not-found', 'There is no such picture.')
  answer(response, { type: found.type, body: Buffer.from(found.data) })
}

/**
 * Numbers for Prometheus. They tell how busy the facility is, so they are for the holder of the metrics token and for
 * people who may see the overview. Loopback proves nothing: behind a proxy on this machine everybody comes from there.
 */
export async function metrics(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  response: ServerResponse,
  own: string,
): Promise<void> {
  if (!(await mayReadMetrics(dependencies, request))) {
    dependencies.scrapes?.refused(request)
    response.setHeader('WWW-Authenticate', 'Bearer realm="metrics"')
    answer(response, {
      status: 401,
      body: 'Sign in as staff, or send the metrics token (from the Settings tab of the node, or metricsTokenFile) as "Authorization: Bearer".\n',
    })
    return
  }
  dependencies.scrapes?.served(request)
  answer(response, {
    type: 'text/plain; version=0.0.4; charset=utf-8',
    body: dependencies.metrics() + own,
  })
}

async function mayReadMetrics(dependencies: HttpDependencies, request: IncomingMessage): Promise<boolean> {
  const token = headerToken(request)
  if (token !== null && dependencies.metricsToken !== null && isToken(token, dependencies.metricsToken)) {
    return true
  }
  if (token !== null && dependencies.isGeneratedMetricsToken?.(token)) return true
  const { caller } = await findCaller(dependencies, request)
  return refusalOf('overview.status', caller) === null
}

/** Compares in a time that does not tell how much of the token was right. */
function isToken(given: string, wanted: Secret): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(given), digest(wanted.reveal()))
}
