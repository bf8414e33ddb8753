/**
 * The node records each call that a role forbids in the audit log. A page sends queries by itself, so it never sends one that the
 * policy table forbids. A mutation is the user's own attempt, and goes to the node.
 */
import type { Caller } from '@holdfast/api/contract/calls'
import { allowed } from '@holdfast/api/contract/policy'
import type { AppRouter } from '@holdfast/api/router'
import { t } from '@lingui/core/macro'
import { TRPCClientError, type TRPCLink } from '@trpc/client'
import { observable } from '@trpc/server/observable'

/** tRPC's number for `FORBIDDEN`. */
const forbiddenCode = -32003

/** Null if the query may be sent. Without a known session, only the node can decide. */
export function roleRefusal(
  session: Pick<Caller, 'role' | 'accountRole'> | undefined,
  path: string,
): TRPCClientError<AppRouter> | null {
  if (session === undefined) return null
  const { role, accountRole = role } = session
  if (allowed(path, role) && allowed(path, accountRole)) return null
  const message = t`Your role does not include this information.`
  return TRPCClientError.from({ error: { message, code: forbiddenCode, data: { holdfast: 'forbidden' } } })
}

export function policyLink(
  refusalOf: (path: string) => TRPCClientError<AppRouter> | null,
): TRPCLink<AppRouter> {
  return () =>
    ({ op, next }) => {
      const refusal = op.type === 'query' ? refusalOf(op.path) : null
      return refusal === null ? next(op) : observable((observer) => observer.error(refusal))
    }
}
