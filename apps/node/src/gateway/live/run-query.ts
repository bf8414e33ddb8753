/** Runs a procedure for a connection through the router, with the same checks as over HTTP. */
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { QueryError } from '@holdfast/api/contract/frames'
import type { Services } from '@holdfast/api/contract/services'
import { appRouter } from '@holdfast/api/router'
import { type Context, toTrpcError } from '@holdfast/api/router/trpc'
import { callTRPCProcedure, getTRPCErrorFromUnknown, getTRPCErrorShape } from '@trpc/server'
import type { Logger } from '../../platform/logger.ts'
import type { SessionGuard } from '../../services/identity/auth/session-guard.ts'
import type { Connection } from '../connection.ts'

/** The only mutation: it stores nothing, and every tab of a cluster repeats it. */
export const failoverPath = 'auth.failover'

export interface RunOptions {
  services: Services
  sessions: Pick<SessionGuard, 'judge' | 'callerOf'>
  logger: Logger
}

export type Outcome = { data: unknown; error?: never } | { data?: never; error: QueryError }

export interface Query {
  connection: Connection
  path: string
  input: unknown
}

export async function runQuery(
  { services, sessions, logger }: RunOptions,
  { connection, path, input }: Query,
  caller: Caller,
): Promise<Outcome> {
  const { remote, userAgent, host = '', pageOrigin } = connection.meta
  const ctx: Context = {
    services,
    caller,
    refusal: null,
    lapse: () => sessions.judge(caller)?.error ?? null,
    origin: { remote, userAgent, host },
    cookieOrigin: connection.hasCookie ? pageOrigin : undefined,
    // The caller has waited for its turn.
    turn: () => Promise.resolve(),
    setSessionCookie: onlyOverHttp,
    callAs: onlyOverHttp,
  }
  const type = path === failoverPath ? 'mutation' : 'query'
  const getRawInput = () => Promise.resolve(input)
  try {
    const call = { router: appRouter, ctx, path, getRawInput, signal: undefined, batchIndex: 0 }
    return { data: await callTRPCProcedure({ ...call, type }) }
  } catch (cause) {
    return failureOf(cause, path, logger)
  }
}

export function failureOf(cause: unknown, path: string, logger: Logger): Outcome {
  const error = cause instanceof HoldfastError ? toTrpcError(cause) : getTRPCErrorFromUnknown(cause)
  if (error.code === 'INTERNAL_SERVER_ERROR' && !(error.cause instanceof HoldfastError))
    logger.error({ err: error.cause ?? error, procedure: path }, 'a query failed')
  const config = appRouter._def._config
  return {
    error: getTRPCErrorShape({ config, error, type: 'query', path, input: undefined, ctx: undefined }),
  }
}

function onlyOverHttp(): never {
  throw new HoldfastError('bad-request', 'Send this call over HTTP.')
}
