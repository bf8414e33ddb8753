import { initTRPC, TRPCError } from '@trpc/server'
import { goesOnDespite, refusalOf } from '../contract/access.ts'
import type { SignedIn } from '../contract/auth.ts'
import type { Caller, Origin } from '../contract/calls.ts'
import { type ErrorCode, errorStatus, HoldfastError } from '../contract/errors.ts'
import { isTooDeep, tooDeep } from '../contract/json-depth.ts'
import type { Action } from '../contract/policy.ts'
import { dependsOnInput } from '../contract/results.ts'
import type { Services } from '../contract/services.ts'
import { SessionEndedError } from '../contract/session-expiry.ts'

export interface Context {
  /** What the parts of this process answer; an area that none of them has is not served. */
  services: Services
  /** The live session of this request; null without one. */
  caller: Caller | null
  /** Why there is no caller although the request brought credentials. */
  refusal: HoldfastError | null
  /** Why the caller is not what they were when the request began; null: they are. */
  lapse(): HoldfastError | null
  origin: Origin
  /** The origin of the page, if its session cookie authenticated this request. */
  cookieOrigin?: string | undefined
  /** The device voucher in the request's cookie. */
  storedVoucher?: string | null
  /** Resolves when it is this caller's turn to have a call carried out. */
  turn(): Promise<void>
  /** Adds defaults that depend on the connection to a raw input. */
  completeInput?(path: string, input: unknown): unknown
  /** Makes another call as `caller`, with the same checks. */
  callAs(caller: Caller, call: { action: Action; input: unknown }): Promise<unknown>
  /** Sets the session cookie on the answer, and the one by which the browser is known, or clears the session's. */
  setSessionCookie(session: Pick<SignedIn, 'token' | 'browser' | 'expiresAt'> | null): void
}

const trpcCodes: Record<number, TRPCError['code']> = {
  400: 'BAD_REQUEST',
  401: 'UNAUTHORIZED',
  403: 'FORBIDDEN',
  404: 'NOT_FOUND',
  409: 'CONFLICT',
  413: 'PAYLOAD_TOO_LARGE',
  429: 'TOO_MANY_REQUESTS',
  503: 'SERVICE_UNAVAILABLE',
}

/** The one map from our errors to tRPC's. */
export function toTrpcError(error: HoldfastError): TRPCError {
  return new TRPCError({
    code: trpcCodes[errorStatus[error.code]] ?? 'INTERNAL_SERVER_ERROR',
    message: error.message,
    cause: error,
  })
}

const ownCodes: Partial<Record<TRPCError['code'], ErrorCode>> = {
  BAD_REQUEST: 'bad-request',
  NOT_FOUND: 'not-found',
  PAYLOAD_TOO_LARGE: 'too-large',
}

/** The way back: what a caller is told of any error. */
export function toHoldfastError(error: TRPCError, httpStatus: number): HoldfastError {
  const { cause } = error
  if (cause instanceof HoldfastError) return cause
  const code = ownCodes[error.code] ?? (httpStatus < 500 ? 'bad-request' : 'internal')
  const issues =
    cause && 'issues' in cause ? (cause.issues as { path: PropertyKey[]; message: string }[]) : []
  const faults = issues.map((i) => (i.path.length > 0 ? `${i.path.join('.')}: ${i.message}` : i.message))
  if (faults.length > 0) return new HoldfastError(code, faults.join('; ').slice(0, 500))
  return new HoldfastError(code, code === 'internal' ? 'Internal error. See the node log.' : error.message)
}

const t = initTRPC.context<Context>().create({
  // A stream over HTTP would outlive its session check. Pages follow changes with live queries.
  sse: { enabled: false },
  errorFormatter({ shape, error }) {
    const { code, message, text, retryAfterMs } = toHoldfastError(error, shape.data.httpStatus)
    const { code: status, httpStatus, path } = shape.data
    const expiry = error.cause instanceof SessionEndedError && { cutoffs: error.cause.cutoffs }
    return {
      ...shape,
      message,
      data: {
        code: status,
        httpStatus,
        path,
        holdfast: code,
        retryAfterMs,
        ...expiry,
        ...(text && { text }),
      },
    }
  },
})

export const router = t.router
export const createCallerFactory = t.createCallerFactory

/** Every procedure passes here. */
const guarded = t.procedure.use(async ({ ctx, path, getRawInput, next }) => {
  await ctx.turn()
  const readInput = async () => {
    const raw = await getRawInput()
    if (isTooDeep(raw)) throw toTrpcError(tooDeep())
    return raw
  }
  // The body of a call without a session is not even read.
  const input = ctx.caller !== null && dependsOnInput(path) ? await readInput() : undefined
  const refusal = refusalOf(path, ctx.caller, input)
  if (refusal !== null) {
    if (ctx.caller !== null && refusal.code === 'forbidden') ctx.services.security.refused(ctx.caller, path)
    throw toTrpcError(ctx.caller === null ? (ctx.refusal ?? refusal) : refusal)
  }
  const [area = ''] = path.split('.')
  if (!(area in ctx.services))
    throw toTrpcError(new HoldfastError('not-found', `This node does not serve ${area}. Use another node.`))
  // A client can hold its input back for as long as a request may take, and send it after a revocation.
  const demandCaller = () => {
    const lapse = ctx.lapse()
    if (lapse !== null && !goesOnDespite(path, lapse)) throw toTrpcError(lapse)
  }
  demandCaller()
  const complete = (raw: unknown) => (ctx.completeInput ? ctx.completeInput(path, raw) : raw)
  const result = await next({ getRawInput: () => readInput().finally(demandCaller).then(complete) })
  if (!result.ok && result.error.cause instanceof HoldfastError) throw toTrpcError(result.error.cause)
  return result
})

/** A procedure that the policy table declares public. */
export const open = guarded
/** A procedure with a caller. */
export const procedure = guarded.use(({ ctx, next }) => {
  if (ctx.caller === null)
    throw toTrpcError(ctx.refusal ?? new HoldfastError('unauthenticated', 'Sign in first.'))
  return next({ ctx: { caller: ctx.caller } })
})

export type { Action }
