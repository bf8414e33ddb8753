import type { IncomingMessage, ServerResponse } from 'node:http'
import { shares } from '@holdfast/api/contract/budgets'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { allowed } from '@holdfast/api/contract/policy'
import { appRouter } from '@holdfast/api/router'
import { toTrpcError } from '@holdfast/api/router/trpc'
import { getTRPCErrorFromUnknown, getTRPCErrorShape, TRPCError } from '@trpc/server'
import { nodeHTTPRequestHandler } from '@trpc/server/adapters/node-http'
import type { HttpDependencies } from '../dependencies.ts'
import { keptOut } from '../errors.ts'
import type { Admission } from '../limits/admission.ts'
import { httpBounds } from '../limits/bounds.ts'
import { dropBody, pauseBeyond } from '../limits/unread-bodies.ts'
import { handOn, type Routed } from '../proxy/onward.ts'
import type { Onward } from '../proxy/upstream.ts'
import { decodePath, readBody } from '../request.ts'
import { answerJson, sayWhen } from '../server/answers.ts'
import { isForeign } from '../server/other-pages.ts'
import { crossOriginRefusal } from '../server/proxy-advice.ts'
import {
  channelsOfInput,
  localPosts,
  postProcedure,
  postsOfInput,
  reportUnavailable,
  urgentPosts,
} from './site-posts.ts'
import { type Called, findCaller, requestContext, turnOf } from './trpc-context.ts'
import { answerQuery, plainQueryOf } from './trpc-query.ts'

export const trpcPrefix = '/trpc/'

/** tRPC keeps its procedures by their whole path, `presence.list`, which its type does not tell. */
const procedures = appRouter._def.procedures as unknown as Readonly<
  Record<string, { _def: { type: 'query' | 'mutation' } }>
>

/**
 * Answers a tRPC request. Never rejects.
 *
 * 1. The session is looked up · 2. it says whose budget this uses, and how large a body may be · 3. only then is the body
 * read and the procedure called, here or elsewhere.
 */
export async function handleTrpc(
  dependencies: HttpDependencies,
  admission: Admission,
  {
    request,
    response,
    path,
    onward: routed,
    refusal: refused,
  }: Routed & {
    /** Why nobody answers it. */
    refusal: HoldfastError | null
  },
): Promise<void> {
  // A streamed answer sends its headers before a procedure ran, and with them goes the chance to set the cookie.
  delete request.headers['trpc-accept']
  // A batch lists them with commas.
  const names = decodePath(path.slice(trpcPrefix.length)).split(',')
  const isPost = names.every((name) => name === postProcedure)
  const isUrgent =
    isPost && routed ? urgentPosts(dependencies, (body) => postsOfInput(body, isBatch(request))) : undefined
  const isLocal = isPost
    ? localPosts(dependencies, (body) => channelsOfInput(body, isBatch(request)))
    : undefined
  // During an outage too, only the caller and the body tell whether a post needs the core.
  const onward = (isLocal && dependencies.remoteCore) ?? routed
  let called: Called = { caller: null, refusal: null }
  let maxBytes = bodyBound(null)
  let refusal: TRPCError | null = null
  try {
    const cutOff = onward === null ? dependencies.remoteCore?.refusalOf(path) : null
    const fault = refused ?? faultOf(dependencies, request, names) ?? cutOff ?? null
    if (fault === null) called = await findCaller(dependencies, request)
    if (response.closed) return
    maxBytes = bodyBound(called.caller)
    const bodyBytes = request.method === 'GET' ? 0 : Number(request.headers['content-length'] ?? maxBytes)
    const isTooLarge = bodyBytes > maxBytes
    admission.takeCalls(request, response, {
      caller: called.caller,
      calls: names.length,
      bodyBytes: isTooLarge ? 0 : bodyBytes,
    })
    if (fault !== null) throw fault
    if (isTooLarge) throw called.refusal ?? tooLarge(maxBytes)
    const { caller } = called
    const body =
      (isLocal || isUrgent) && caller?.can
        ? await readBody(request, { maxBytes, tooLarge: () => tooLarge(maxBytes) })
        : undefined
    // tRPC takes a body that was read from this property.
    if (caller && body && isLocal?.(caller, body)) Object.assign(request, { body: body.toString() })
    else if (
      onward &&
      goesOn(onward, names, called) &&
      (await handOn(onward, { request, response, body, isUrgent: body && (await isUrgent?.(body)) }, caller))
    )
      return
    if (isLocal && called.refusal) reportUnavailable(dependencies, request, called.refusal)
  } catch (error) {
    if (error instanceof HoldfastError) {
      if (names.includes(postProcedure)) reportUnavailable(dependencies, request, error)
      sayWhen(response, error)
      const isAnswered = await admission.holdBack(request, response, { caller: called.caller, error })
      if (!isAnswered || response.closed) return
    }
    refusal = error instanceof HoldfastError ? toTrpcError(error) : getTRPCErrorFromUnknown(error)
  }
  // Requests that come together on many connections are begun one after the other, refused ones as well.
  await turnOf(dependencies, called.caller, request)
  if (response.closed) return
  response.prependListener('finish', () => {
    // tRPC may refuse a call before it has its body, and would go on gathering that.
    if (!request.complete) dropBody(request.removeAllListeners('data'), called.caller !== null)
  })
  const onError = ({ error, path: procedure }: { error: TRPCError; path?: string | undefined }) => {
    if (
      procedure === postProcedure &&
      error.cause instanceof HoldfastError &&
      error.cause.code === 'disk-full'
    )
      reportUnavailable(dependencies, request, error.cause)
    if (error.code !== 'INTERNAL_SERVER_ERROR' || error.cause instanceof HoldfastError) return
    dependencies.logger.error({ err: error.cause ?? error, procedure }, 'a call failed')
  }
  if (refusal !== null) {
    onError({ error: refusal })
    refuse(request, response, { names, error: refusal })
    return
  }
  if (request.headers['transfer-encoding'] !== undefined) pauseBeyond(request, maxBytes)
  const createContext = () => requestContext(dependencies, called, request, response)
  const name = names.join()
  const isQuery = Object.hasOwn(procedures, name) && procedures[name]?._def.type === 'query'
  const query = isQuery ? plainQueryOf(request) : null
  if (query !== null) {
    // The request's turn covers its only call.
    const inThisTurn = () => Object.assign(createContext(), { turn: () => Promise.resolve() })
    return answerQuery(response, { ...query, path: name, createContext: inThisTurn, onError })
  }
  await nodeHTTPRequestHandler({
    router: appRouter,
    req: request,
    res: response,
    path: path.slice(trpcPrefix.length),
    maxBodySize: maxBytes,
    maxBatchSize: httpBounds.batchCalls,
    createContext,
    onError,
  })
}

/** Answers as tRPC does, at a fraction of the cost: it would make a request, a response and their streams first. */
function refuse(
  request: IncomingMessage,
  response: ServerResponse,
  { names, error }: { names: readonly string[]; error: TRPCError },
): void {
  const config = appRouter._def._config
  const of = (path: string | undefined) => ({
    error: getTRPCErrorShape({ config, error, type: 'unknown', path, input: undefined, ctx: undefined }),
  })
  const isList = isBatch(request) && names.length <= httpBounds.batchCalls
  const one = of(names.length === 1 ? names[0] : undefined)
  answerJson(response, isList ? names.map(of) : one, one.error.data.httpStatus)
}

const isBatch = ({ url = '' }: IncomingMessage): boolean => /[?&]batch=1(&|$)/.test(url)

/** Calls that all need a session are refused here when there is none. One that is not known here may need none in a newer version. */
function goesOn(onward: Onward, names: readonly string[], { caller, refusal }: Called): boolean {
  if (caller !== null || (refusal !== null && onward.judges(refusal))) return true
  return names.some((name) => allowed(name, null) || !Object.hasOwn(procedures, name))
}

/**
 * What is wrong with a request before its session is looked up; null: nothing.
 *
 * Calls that change something are POST with a JSON body: a foreign page cannot send that type without asking first
 * (CORS), and its origin is refused besides. GET reaches queries only; tRPC refuses a mutation by GET.
 */
function faultOf(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  names: readonly string[],
): Error | null {
  const closed = dependencies.closed()
  // The courier must still be able to return the queue.
  const isExempt = dependencies.isRemoved?.() && names.every((name) => name.startsWith('local.'))
  if (closed !== null && !isExempt) return keptOut(closed)
  if (isForeign(dependencies, request)) return crossOriginRefusal(request)
  if (request.method === 'GET' || request.method === 'HEAD') return null
  const type = (request.headers['content-type'] ?? '').split(';', 1)[0]!.trim().toLowerCase()
  return type === 'application/json'
    ? null
    : new TRPCError({ code: 'UNSUPPORTED_MEDIA_TYPE', message: 'Send the call as application/json.' })
}

/** The largest body that a call may have. */
function bodyBound(caller: Caller | null): number {
  return caller === null ? shares.openBodyBytes.atOnce : limits.httpBodyBytes
}

function tooLarge(maxBytes: number): HoldfastError {
  const whose = maxBytes < limits.httpBodyBytes ? 'An unauthenticated request' : 'A request'
  return new HoldfastError('too-large', `${whose} is limited to ${maxBytes} bytes.`)
}
