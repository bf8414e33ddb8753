/**
 * A call by one plain request, answered with JSON: 1. who calls says whose budget this uses · 2. the body is read, within its
 * bound · 3. the work is done · 4. its result is the answer, or why there is none.
 */
import { isUtf8 } from 'node:buffer'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Caller } from '@holdfast/api/contract/calls'
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Admission } from '../limits/admission.ts'
import { answerEarly } from '../limits/unread-bodies.ts'
import { handOn } from '../proxy/onward.ts'
import type { Onward } from '../proxy/upstream.ts'
import { readBody } from '../request.ts'
import { answerJson, sayWhen } from '../server/answers.ts'
import type { IsLocal, IsUrgent } from './site-posts.ts'

export interface PlainCall {
  request: IncomingMessage
  response: ServerResponse
  /** Who does the work, if not this process. */
  onward: Onward | null
  isLocal: IsLocal | undefined
  isUrgent?: IsUrgent | undefined
  maxBytes: number
  /** The refusal of a body that is over it. */
  tooLarge: () => HoldfastError
  /** A body above `maxBytes` is cut instead of refused, up to this size. `work` then gets its start, and `isCut`. */
  maxDiscardedBytes?: (caller: Caller) => number
  /** @throws HoldfastError why there is no caller */
  caller: () => Promise<Caller>
  work: (caller: Caller, body: Buffer, isCut?: boolean) => Promise<object>
  /** Called for each refusal by this process. */
  refused?: (caller: Caller | null, error: HoldfastError) => void
  /** For a protocol with its own error format. */
  errorAnswer?: (error: HoldfastError) => { status: number; body: object }
}

export async function answerCall(admission: Admission, call: PlainCall): Promise<void> {
  const { request, response, onward, maxBytes } = call
  let caller: Caller | null = null
  try {
    const found = await call.caller().catch(asRefusal)
    if (!(found instanceof HoldfastError)) caller = found
    const bytes = Number(request.headers['content-length'] ?? maxBytes)
    const isTooLarge = bytes > maxBytes
    // What is not read takes nothing of what there is for all.
    const isRead = caller !== null && !isTooLarge
    admission.takeCalls(request, response, { caller, calls: 1, bodyBytes: isRead ? bytes : 0 })
    const isRefused = found instanceof HoldfastError
    if (isRefused && !onward?.judges(found)) throw found
    const mayBeTooLarge = isTooLarge || request.headers['content-length'] === undefined
    const maxDiscardedBytes = (mayBeTooLarge && caller && call.maxDiscardedBytes?.(caller)) || -1
    if (caller && bytes <= maxDiscardedBytes && (!onward || call.isLocal?.(caller, Buffer.alloc(0)))) {
      const keptBytes = isTooLarge ? limits.bodyBytes : maxBytes
      const body = await readBody(request, { ...call, maxBytes: maxDiscardedBytes }, keptBytes + 1)
      return answerJson(response, await call.work(caller, body, body.length > keptBytes))
    }
    if (isTooLarge) throw call.tooLarge()
    const body = (call.isLocal || call.isUrgent) && caller?.can ? await readBody(request, call) : undefined
    const isLocal = caller && body && call.isLocal?.(caller, body)
    if (onward && !isLocal) {
      const isUrgent = body && (await call.isUrgent?.(body))
      if (await handOn(onward, { request, response, body, isUrgent }, caller)) return
    }
    if (isRefused) throw found
    answerJson(response, await call.work(found, body ?? (await readBody(request, call))))
  } catch (thrown) {
    const error = asRefusal(thrown)
    call.refused?.(caller, error)
    const isAnswered = await admission.holdBack(request, response, { caller, error })
    if (!isAnswered || response.destroyed) return
    sayWhen(response, error)
    const { code, message } = error
    const { status, body } = call.errorAnswer?.(error) ?? {
      status: errorStatus[code],
      body: { code, message },
    }
    if (request.complete) answerJson(response, body, status)
    else
      answerEarly(response, {
        isSignedIn: caller !== null,
        status,
        type: 'application/json',
        body: `${JSON.stringify(body)}\n`,
      })
  }
}

function asRefusal(error: unknown): HoldfastError {
  if (error instanceof HoldfastError) return error
  throw error
}

/** @throws HoldfastError `bad-request` */
export function textOf(body: Buffer): string {
  if (!isUtf8(body)) throw new HoldfastError('bad-request', 'The text must be UTF-8.')
  // Some systems mark the beginning of a text.
  return body.toString().replace(/^\ufeff/, '')
}

/** The body as a JSON object. @throws HoldfastError `bad-request` */
export function fieldsOf(body: string): object {
  try {
    const value: unknown = JSON.parse(body)
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value
  } catch {
    // Told below.
  }
  throw new HoldfastError('bad-request', 'The body must be a JSON object, such as {"text": "…"}.')
}
