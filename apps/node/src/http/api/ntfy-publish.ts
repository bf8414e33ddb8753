/**
 * ntfy's publish requests, for tools with an ntfy integration: `PUT|POST /TOPIC`, `PUT|POST /` with JSON, and
 * `GET /TOPIC/publish`. The topic is a channel, and the credential a program's token. They take the same steps as a webhook.
 */

import type { IncomingMessage } from 'node:http'
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import type { HttpDependencies } from '../dependencies.ts'
import { submissionOf } from '../hook-formats/hook-report.ts'
import {
  asksForAck,
  hasTextBesideBody,
  ntfyPublication,
  PublishError,
  topicIn,
} from '../hook-formats/ntfy.ts'
import type { Admission } from '../limits/admission.ts'
import { httpBounds } from '../limits/bounds.ts'
import { onwardOf } from '../proxy/onward.ts'
import type { Exchange } from '../proxy/upstream.ts'
import { queryOf } from '../request.ts'
import { isForeign } from '../server/other-pages.ts'
import { gotifyKeyHeader } from './hook-address.ts'
import type { HookRefusals } from './hook-refusals.ts'
import { bodyLimit, hooksPrefix, maxUnreadBytes, postingProgram, sourceOf, submitAs } from './hooks.ts'
import { answerCall } from './plain-call.ts'
import { localPosts, urgentPosts } from './site-posts.ts'

const gotifyAdvice = "A Gotify sender needs the webhook's URL, https://NODE/hooks/CHANNEL, as its server URL."

const isFromGotifySender = (request: IncomingMessage): boolean =>
  gotifyKeyHeader in request.headers || queryOf(request).has('token')

export interface PublishRoute {
  /** Null: the JSON body names it. */
  topic: string | null
}

/**
 * Null: it is another kind of request. Topics that begin with `pager-` belong to pagers.
 * @param isPage the UI has this path. A channel may have a page's name, so a PUT or POST with a credential still publishes.
 */
export function publishRouteOf(request: IncomingMessage, path: string, isPage: boolean): PublishRoute | null {
  const { method } = request
  if (method !== 'GET' && method !== 'PUT' && method !== 'POST') return null
  if (isPage && (method === 'GET' || authorizationOf(request) === '')) return null
  const pattern = method === 'GET' ? /^\/([^/]+)\/(?:publish|send|trigger)$/ : /^\/([^/]+)?$/
  const match = pattern.exec(path)
  if (match === null || path.startsWith('/pager-')) return null
  const topic = match[1] ?? null
  // A publisher is told why its topic is invalid. Without a credential, such a path is more likely a file name.
  const isFileName = /[^-\w]/.test(topic ?? '') && (isPage || authorizationOf(request) === '')
  return isFileName ? null : { topic }
}

export async function handlePublish(
  dependencies: HttpDependencies,
  admission: Admission,
  { request, response, topic }: Exchange & PublishRoute,
  refusals: HookRefusals,
): Promise<void> {
  const onward = onwardOf(dependencies, hooksPrefix)
  if (onward instanceof HoldfastError) throw onward
  // A cache must not answer a GET in place of the node.
  response.setHeader('Cache-Control', 'no-store')
  let token: string | null = null
  const parameters = { query: queryOf(request), headers: request.headers }
  await answerCall(admission, {
    request,
    response,
    onward,
    isLocal: localPosts(dependencies, (body) => [topic ?? topicIn(body)]),
    isUrgent: urgentPosts(dependencies, (bytes) => [ntfyPublication({ topic, bytes, ...parameters }).post]),
    ...bodyLimit(request),
    caller: async () => {
      token = tokenOf(dependencies, request)
      return postingProgram(dependencies, request, token)
    },
    refused: (caller, error) => refusals.log(request, caller, error, token),
    maxDiscardedBytes: (caller) =>
      (topic !== null && hasTextBesideBody(parameters)) ||
      asksForAck(parameters) ||
      sourceOf(dependencies, caller).rings
        ? maxUnreadBytes
        : -1,
    errorAnswer: (error) =>
      errorAnswer(
        topic === 'message' && isFromGotifySender(request)
          ? new HoldfastError(error.code, `${error.message} ${gotifyAdvice}`)
          : error,
      ),
    work: async (caller, bytes, isCut) => {
      const { post, facts, echo } = ntfyPublication({
        topic,
        bytes,
        isCut,
        ...parameters,
        ...sourceOf(dependencies, caller),
      })
      const { id: defaultId, ...submission } = submissionOf(post, facts)
      const { id, at } = await submitAs(dependencies, { ...submission, defaultId, protocol: 'ntfy' }, caller)
      return { id, time: Math.floor(at / 1000), event: 'message', ...echo }
    },
  })
}

/** `?auth=` holds the value of the Authorization header in base64, or the token itself. */
function authorizationOf(request: IncomingMessage): string {
  const inQuery = queryOf(request).get('auth')
  if (!inQuery) return request.headers.authorization ?? ''
  return inQuery.startsWith('hf_') ? `Bearer ${inQuery}` : Buffer.from(inQuery, 'base64').toString()
}

/** A cookie never counts. @throws HoldfastError with the status that ntfy answers in the same case */
function tokenOf(dependencies: HttpDependencies, request: IncomingMessage): string {
  const advice = "Send a program's token as a Bearer token or as the password."
  const authorization = authorizationOf(request)
  // Not `forbidden`, which an edge node would forward to the core.
  const refusal = (message: string) => new PublishError(40301, message, 'unauthenticated')
  if (authorization === '') throw refusal(advice)
  const [, scheme = '', value = ''] = /^(bearer|basic) +(\S+) *$/i.exec(authorization) ?? []
  const isBasic = scheme.toLowerCase() === 'basic'
  // A browser may remember Basic credentials and add them to another site's requests, as it does with cookies.
  if (isBasic && isForeign(dependencies, request))
    throw refusal('Basic credentials are refused in requests from other sites.')
  const token = isBasic
    ? Buffer.from(value, 'base64')
        .toString()
        .replace(/^[^:]*:/, '')
    : value
  if (token === '' || token.length > httpBounds.tokenLength)
    throw new HoldfastError('unauthenticated', advice)
  return token
}

/** ntfy's code is the HTTP status followed by 2 digits. It refuses an unknown topic like a forbidden one. */
function errorAnswer(error: HoldfastError): { status: number; body: object } {
  const status = error.code === 'not-found' ? 403 : errorStatus[error.code]
  const code = error instanceof PublishError ? error.ntfyCode : status * 100 + (status === 400 ? 0 : 1)
  const http = Math.floor(code / 100)
  return { status: http, body: { code, http, error: error.message } }
}
