/**
 * Pages of other servers, such as a display on a wall. The facility lets some in by their origin (Fetch standard, CORS). They have to
 * bring a token: a cookie never counts for them, and no answer allows a browser to send one. The pages of the other cluster
 * members are treated alike, and bring a failover token.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { isFailoverToken } from '../../trust/tokens.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { headerToken, provenance } from '../request.ts'

/** How long a browser may remember what it was allowed. */
const rememberedSeconds = 600

/** Of uploads and downloads of files. */
const fileHeaders = {
  asked: [
    ...['if-none-match', 'if-range', 'range', 'want-repr-digest'],
    ...['tus-resumable', 'upload-checksum', 'upload-length', 'upload-metadata', 'upload-offset'],
    ...['x-http-method-override', 'x-request-id'],
  ],
  answered: [
    ...['accept-ranges', 'content-disposition', 'content-range', 'etag', 'repr-digest'],
    ...['holdfast-error', 'location', 'tus-resumable', 'tus-version'],
    ...['upload-expires', 'upload-length', 'upload-metadata', 'upload-offset'],
  ],
}

/** Whether the request comes from a page of another server that is not let in. */
export function isForeign(dependencies: HttpDependencies, request: IncomingMessage): boolean {
  if (provenance(request) !== 'foreign' || isLetIn(dependencies, request)) return false
  return !(isFailoverToken(headerToken(request) ?? '') && isMemberPage(dependencies, request))
}

/** Whether the request comes from a page that another member of this cluster has served. */
export function isMemberPage({ failover }: HttpDependencies, request: IncomingMessage): boolean {
  const { origin } = request.headers
  return origin !== undefined && provenance(request) === 'foreign' && failover?.origins.has(origin) === true
}

/** Lets a page that is let in read the answer. @returns whether that was all the browser asked for */
export function answerPage(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  response: ServerResponse,
): boolean {
  const isMember = isMemberPage(dependencies, request)
  if (!isMember && !isLetIn(dependencies, request)) return false
  response.setHeader('Access-Control-Allow-Origin', request.headers.origin ?? '')
  response.setHeader(
    'Access-Control-Expose-Headers',
    [...fileHeaders.answered, ...(isMember ? ['date', 'retry-after'] : [])].join(),
  )
  response.setHeader('Vary', 'Origin')
  if (request.method !== 'OPTIONS') return false
  response.setHeader('Access-Control-Allow-Methods', 'DELETE, GET, HEAD, PATCH, POST')
  response.setHeader(
    'Access-Control-Allow-Headers',
    ['authorization', 'content-type', ...(isMember ? ['dpop'] : []), ...fileHeaders.asked].join(),
  )
  response.setHeader('Access-Control-Max-Age', rememberedSeconds)
  response.statusCode = 204
  response.end()
  return true
}

const isLetIn = ({ allowedOrigins }: HttpDependencies, { headers }: IncomingMessage): boolean =>
  headers.origin !== undefined && allowedOrigins().split(' ').includes(headers.origin)
