import type { IncomingMessage, ServerResponse } from 'node:http'
import { refusalOf } from '@holdfast/api/contract/access'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { appRouter } from '@holdfast/api/router'
import type { Action, Context } from '@holdfast/api/router/trpc'
import { callTRPCProcedure } from '@trpc/server'
import { addressKey } from '../../trust/rate-limit.ts'
import type { Credentials, HttpDependencies } from '../dependencies.ts'
import { withDefaultNode } from '../proxy/default-node.ts'
import {
  browserCookie,
  browserToken,
  cookieToken,
  headerToken,
  isSignedOut,
  originOf,
  pathOf,
  provenance,
  sessionCookie,
  signedOutCookieRemoval,
  storedVoucher,
} from '../request.ts'

/**
 * What a request brings to show who sent it. A cookie counts only when a browser vouches that our own page sent the
 * request, or for a read without any such word (its answer stays unreadable to foreign pages).
 */
export function credentialsOf(request: IncomingMessage): Credentials | null {
  const method = request.method ?? 'GET'
  const proofHeader = request.headers.dpop
  const shared = {
    proof: typeof proofHeader === 'string' ? proofHeader : null,
    method,
    path: pathOf(request),
  }
  const bearer = headerToken(request)
  if (bearer !== null)
    return { token: bearer, viaCookie: false, pageOrigin: request.headers.origin, ...shared }
  const cookie = cookieToken(request)
  if (cookie === null) return null
  const from = provenance(request)
  const cookieCounts = from === 'own' || (from === 'silent' && method === 'GET')
  return cookieCounts ? { token: cookie, viaCookie: true, ...shared } : null
}

export type Called = Pick<Context, 'caller' | 'refusal'>

/** Resolves when it is the turn of the person whose request this is, or without a session that of its address. */
export function turnOf(
  { slices, budgets }: Pick<HttpDependencies, 'slices' | 'budgets'>,
  caller: Caller | null,
  request: IncomingMessage,
): Promise<void> {
  if (caller === null) return slices.turn(addressKey(originOf(request).remote))
  return slices.turn(caller.personId, () => budgets.step(caller.personId, 'call'))
}

/** The live session of the credentials, or why there is none. */
export async function findCaller(dependencies: HttpDependencies, request: IncomingMessage): Promise<Called> {
  const credentials = credentialsOf(request)
  if (credentials === null) return { caller: null, refusal: null }
  try {
    return { caller: await dependencies.authenticate(credentials, originOf(request)), refusal: null }
  } catch (error) {
    if (error instanceof HoldfastError) return { caller: null, refusal: error }
    throw error
  }
}

/** Who makes a request that is no procedure. @throws HoldfastError why they may not */
export async function admitCaller(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  action: Action,
  known?: Caller,
): Promise<Caller> {
  const { caller, refusal } = known
    ? { caller: known, refusal: null }
    : await findCaller(dependencies, request)
  if (caller === null) throw refusal ?? new HoldfastError('unauthenticated', 'Sign in first.')
  const refused = refusalOf(action, caller)
  if (refused === null) return caller
  if (refused.code === 'forbidden') dependencies.services.security.refused(caller, action)
  throw refused
}

export function requestContext(
  dependencies: HttpDependencies,
  called: Called,
  request: IncomingMessage,
  response: ServerResponse,
): Context {
  const browser = provenance(request) === 'own' ? browserToken(request) : null
  const context: Context = {
    services: dependencies.services,
    ...called,
    lapse: () => called.caller && dependencies.lapseOf(called.caller),
    origin: { ...originOf(request), host: request.headers.host ?? '', ...(browser !== null && { browser }) },
    cookieOrigin: credentialsOf(request)?.viaCookie ? request.headers.origin : undefined,
    storedVoucher: storedVoucher(request),
    turn: () => turnOf(dependencies, called.caller, request),
    completeInput: (path, input) =>
      withDefaultNode(path, input, () =>
        'nodes' in context.services ? context.services.nodes.edgeOf(context.origin.remote) : null,
      ),
    callAs: (caller, { action, input }) =>
      callTRPCProcedure({
        router: appRouter,
        ctx: { ...context, caller, refusal: null, lapse: () => null, cookieOrigin: undefined },
        path: action,
        type: 'mutation',
        getRawInput: () => Promise.resolve(input),
        signal: undefined,
        batchIndex: 0,
      }),
    setSessionCookie: (session) => {
      if (session === null) return void response.setHeader('Set-Cookie', sessionCookie(null, 0))
      const { token, browser: place, expiresAt } = session
      const maxAgeSeconds = (expiresAt - dependencies.clock.now()) / 1000
      response.setHeader('Set-Cookie', [
        sessionCookie(token, maxAgeSeconds),
        ...(place === undefined ? [] : [browserCookie(place)]),
        ...(isSignedOut(request) ? [signedOutCookieRemoval] : []),
      ])
    },
  }
  return context
}
