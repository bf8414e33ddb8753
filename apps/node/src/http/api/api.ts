/**
 * The API for programs in any language: `POST /api/v1/AREA.PROCEDURE` with the input as JSON answers the result as JSON. It is the
 * same that the browser and the command call, with the same checks; `/api/v1/openapi.json` describes its public procedures.
 */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { appRouter } from '@holdfast/api/router'
import { procedureKinds } from '@holdfast/api/router/openapi'
import { toHoldfastError } from '@holdfast/api/router/trpc'
import { callTRPCProcedure, TRPCError } from '@trpc/server'
import { getHTTPStatusCodeFromError } from '@trpc/server/http'
import type { HttpDependencies } from '../dependencies.ts'
import { keptOut } from '../errors.ts'
import type { Admission } from '../limits/admission.ts'
import type { Routed } from '../proxy/onward.ts'
import { decodePath, headerToken } from '../request.ts'
import { methodAllowed } from '../server/answers.ts'
import { isForeign } from '../server/other-pages.ts'
import { sdkPrefix, serveSdk } from '../static/sdk-files.ts'
import { answerCall, fieldsOf, textOf } from './plain-call.ts'
import {
  channelsOfInput,
  localPosts,
  postProcedure,
  postsOfInput,
  reportUnavailable,
  urgentPosts,
} from './site-posts.ts'
import { type Called, findCaller, requestContext } from './trpc-context.ts'

export const apiPrefix = '/api/v1/'

const tooLarge = () =>
  new HoldfastError('too-large', `The request body exceeds ${limits.httpBodyBytes} bytes.`)

export async function handleApi(
  dependencies: HttpDependencies,
  admission: Admission,
  { request, response, path, onward }: Routed,
): Promise<void> {
  const name = decodePath(path.slice(apiPrefix.length))
  if (name === 'openapi.json' && request.method !== 'POST') {
    if (methodAllowed(request, response, ['GET'])) await serveSdk(response, `${sdkPrefix}${name}`)
    return
  }
  if (!methodAllowed(request, response, ['POST'])) return
  const channelsIn = name === postProcedure ? channelsOfInput : name === 'auth.me' ? () => [] : null
  let called: Called = { caller: null, refusal: null }
  await answerCall(admission, {
    request,
    response,
    onward,
    isLocal: channelsIn ? localPosts(dependencies, channelsIn) : undefined,
    isUrgent: name === postProcedure ? urgentPosts(dependencies, postsOfInput) : undefined,
    tooLarge,
    refused: (_, error) => name === postProcedure && reportUnavailable(dependencies, request, error),
    maxBytes: limits.httpBodyBytes,
    caller: async () => {
      const closed = dependencies.closed()
      if (closed !== null) throw keptOut(closed)
      if (isForeign(dependencies, request) || headerToken(request) === null)
        throw new HoldfastError('unauthenticated', 'Send a token: Authorization: Bearer TOKEN.')
      called = await findCaller(dependencies, request)
      if (called.caller === null)
        throw called.refusal ?? new HoldfastError('unauthenticated', 'Sign in first.')
      return called.caller
    },
    work: async (_, body) => {
      const text = textOf(body)
      const type = procedureKinds.get(name)
      if (type === undefined)
        throw new HoldfastError('not-found', `Unknown procedure ${name}; see ${apiPrefix}openapi.json.`)
      try {
        const result = await callTRPCProcedure({
          router: appRouter,
          ctx: requestContext(dependencies, called, request, response),
          path: name,
          type,
          getRawInput: async () => (text.trim() === '' ? undefined : fieldsOf(text)),
          signal: undefined,
          batchIndex: 0,
        })
        return { result: result ?? null }
      } catch (error) {
        if (error instanceof TRPCError) throw toHoldfastError(error, getHTTPStatusCodeFromError(error))
        throw error
      }
    },
  })
}
