/**
 * Messages by one plain request, for alarm systems and scripts: `POST /hooks/CHANNEL/TOKEN`, or `/hooks/CHANNEL` with the token
 * in the header. A cookie does not count here, so a page from elsewhere sends nothing in the name of who looks at it.
 *
 * 1. The token says whose budget this uses · 2. the body is read, within its bound · 3. the report is submitted, and the answer
 * says whether it is stored, queued at an edge node or ignored.
 */

import { createHmac } from 'node:crypto'
import { type IncomingMessage, STATUS_CODES } from 'node:http'
import { refusalOf } from '@holdfast/api/contract/access'
import type { Caller } from '@holdfast/api/contract/calls'
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { SourceTraits } from '../../services/alarms/intake/source-traits.ts'
import type { Receipt, Submission } from '../../services/alarms/intake/submit.ts'
import { signatureHeader } from '../../services/messaging/tokens/webhook-client.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { keptOut } from '../errors.ts'
import { asksToRing } from '../hook-formats/alarm-options.ts'
import { gotifyAnswer } from '../hook-formats/gotify.ts'
import { submissionOf } from '../hook-formats/hook-report.ts'
import { type HookMessage, type HookRequest, hookMessage } from '../hook-formats/message.ts'
import { hasAckField, isInvalidRequest, unreadableMessage } from '../hook-formats/unreadable.ts'
import type { Admission } from '../limits/admission.ts'
import type { Routed } from '../proxy/onward.ts'
import { originOf, queryOf } from '../request.ts'
import { methodAllowed } from '../server/answers.ts'
import { hookAddressOf } from './hook-address.ts'
import type { HookRefusals } from './hook-refusals.ts'
import { answerCall, type PlainCall } from './plain-call.ts'
import { localPosts, urgentPosts } from './site-posts.ts'

export const hooksPrefix = '/hooks/'

/** A larger body is refused from every source. It is the default limit of an ntfy server. */
export const maxUnreadBytes = 15 * 1024 * 1024

export async function handleHook(
  dependencies: HttpDependencies,
  admission: Admission,
  { request, response, path, onward }: Routed,
  refusals: HookRefusals,
): Promise<void> {
  const address = hookAddressOf(request, path.slice(hooksPrefix.length))
  const { channel, token } = address
  if (!methodAllowed(request, response, ['POST']))
    return refusals.log(
      request,
      null,
      { code: 'bad-method', message: `Use POST, not ${request.method}.` },
      isProbe(request) ? null : token,
    )
  const hookRequest = (bytes: Buffer): HookRequest => ({
    ...address,
    contentType: request.headers['content-type'],
    bytes,
  })
  const rings = (caller: Caller) =>
    asksToRing(address.query.get('ack')) || sourceOf(dependencies, caller).rings
  const limit = bodyLimit(request)
  await answerCall(admission, {
    request,
    response,
    onward,
    isLocal: localPosts(dependencies, () => [channel]),
    isUrgent: urgentPosts(dependencies, async (bytes) => [
      (await messageOf(request, hookRequest(bytes))).post,
    ]),
    ...limit,
    maxDiscardedBytes: (caller) => (rings(caller) ? maxUnreadBytes : -1),
    caller: () => postingProgram(dependencies, request, token),
    refused: (caller, error) => refusals.log(request, caller, error, token),
    ...(address.isGotify && { errorAnswer: gotifyError }),
    work: async (caller, bytes, isCut) => {
      const hook = { ...hookRequest(bytes), encoding: sourceOf(dependencies, caller).encoding }
      const answerTo = async (message: HookMessage) => {
        const answer = await postMessage(dependencies, message, caller, token ?? '')
        return message.gotify === undefined ? answer : gotifyAnswer(answer, message.gotify)
      }
      let post: HookMessage['post'] | undefined
      try {
        if (isCut) throw limit.tooLarge()
        const message = await messageOf(request, hook)
        post = message.post
        return await answerTo(message)
      } catch (error) {
        const isMissing =
          error instanceof HoldfastError &&
          error.code === 'not-found' &&
          (post?.reply ?? post?.files) !== undefined
        if (!(isInvalidRequest(error) || isMissing) || !(rings(caller) || hasAckField(hook))) throw error
        return await answerTo(await unreadableMessage(hook, error as HoldfastError))
      }
    },
  })
}

/** Gotify's error fields, beside those of every webhook. */
function gotifyError({ code, message }: HoldfastError): { status: number; body: object } {
  const status = errorStatus[code]
  return {
    status,
    body: { code, message, error: STATUS_CODES[status], errorCode: status, errorDescription: message },
  }
}

/** Browsers, link previews and connection tests open the URL without a message. */
const isProbe = (request: IncomingMessage): boolean =>
  ['GET', 'HEAD', 'OPTIONS'].includes(request.method ?? '') && !queryOf(request).has('text')

async function postMessage(
  dependencies: HttpDependencies,
  message: HookMessage,
  caller: Caller,
  token: string,
): Promise<Receipt & { ok: true }> {
  const { post, facts, sourceId, isTruncated, fallbacks: [next, ...fallbacks] = [] } = message
  const submission: Submission = { ...submissionOf(post, facts), protocol: 'webhook' }
  // Readers see the message's id, and could try every PIN against a plain hash of the request.
  if (sourceId !== undefined)
    Object.assign(submission, {
      sourceId,
      id: undefined,
      digest: createHmac('sha256', token)
        .update(post.id ?? '')
        .digest('base64url'),
    })
  try {
    // Slack clients treat a JSON answer without `ok` as a failure.
    return {
      ...(await submitAs(dependencies, submission, caller)),
      ok: true,
      ...(isTruncated && { truncated: true }),
    }
  } catch (error) {
    // After a temporary failure the sender retries with all options, and the message may already be stored.
    const status = error instanceof HoldfastError ? errorStatus[error.code] : 500
    if (next === undefined || status === 429 || status >= 500) throw error
    return postMessage(dependencies, { ...message, ...next, fallbacks }, caller, token)
  }
}

export async function submitAs(
  dependencies: HttpDependencies,
  submission: Submission,
  caller: Caller,
): Promise<Receipt> {
  const { submitter, refusedPosts } = dependencies
  // The token may have been revoked while the body came.
  const lapse = dependencies.lapseOf(caller)
  if (lapse !== null) throw lapse
  if (submitter === undefined) throw new HoldfastError('no-quorum', 'This gateway cannot reach the core.')
  const receipt = await submitter.submit(submission, caller)
  refusedPosts?.accepted(caller.personId)
  return receipt
}

/** The program whose token it is. @throws HoldfastError why it may not come in */
export async function postingProgram(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  token: string | null,
): Promise<Caller> {
  const closed = dependencies.closed()
  if (closed !== null) throw keptOut(closed)
  if (request.headers[signatureHeader.toLowerCase()] !== undefined)
    throw new HoldfastError(
      'conflict',
      'Posts from a Holdfast outgoing webhook are refused, because they could cause a loop.',
    )
  if (token === null || token === '')
    throw new HoldfastError('unauthenticated', 'Send the token at the end of the URL or in a header.')
  const credentials = { token, viaCookie: false, proof: null, method: 'POST', path: hooksPrefix }
  const caller = await dependencies.authenticate(credentials, originOf(request))
  if (caller.can === undefined)
    throw new HoldfastError(
      'forbidden',
      'Webhooks require a program token. Create one with: holdfast webhook create CHANNEL',
    )
  const refusal = refusalOf('messages.post', caller)
  if (refusal === null) return caller
  dependencies.services.security.refused(caller, 'messages.post')
  throw refusal
}

/** A body of unknown length reserves its whole limit in the program's quota, so that limit is lower. */
export function bodyLimit({ headers }: IncomingMessage): Pick<PlainCall, 'maxBytes' | 'tooLarge'> {
  const maxBytes = headers['content-length'] === undefined ? limits.frameBytes : limits.httpBodyBytes
  return {
    maxBytes,
    tooLarge: () => new HoldfastError('too-large', `The request body exceeds ${maxBytes} bytes.`),
  }
}

function messageOf({ headers }: IncomingMessage, hook: HookRequest): Promise<HookMessage> {
  if (/^(gzip|deflate|br|zstd)$/i.test(headers['content-encoding'] ?? ''))
    throw new HoldfastError(
      'bad-request',
      'Compressed bodies are not supported. Turn off compression in the sender.',
    )
  return hookMessage(hook)
}

/** A gateway has no sources. It forwards their requests. */
export const sourceOf = ({ submitter }: HttpDependencies, { personId }: Caller): SourceTraits =>
  submitter?.traitsOf(personId) ?? { rings: false }
