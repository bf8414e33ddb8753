import type { LoginResult, SignedIn } from '../contract/auth.ts'
import type { Context } from './trpc.ts'

/** Gives a browser the session's secrets as cookies, which no script can read, and other clients the token in the answer. */
export function handOver(
  ctx: Context,
  { token, browser, ...result }: SignedIn,
  cookie: boolean,
): LoginResult {
  if (!cookie) return { ...result, token }
  ctx.setSessionCookie({ token, ...(browser !== undefined && { browser }), expiresAt: result.expiresAt })
  return result
}
