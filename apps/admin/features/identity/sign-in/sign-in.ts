import type { LoginResult } from '@holdfast/api/contract/auth'
import type { FactorProof } from '@holdfast/api/contract/factors'
import type { PasskeyResponse } from '@holdfast/api/contract/passkeys'
import { api } from '../../../lib/api.ts'
import { whileSigningIn } from '../../../lib/auth/session-end.ts'
import { onSignIn } from '../../../live/offline/retention.ts'

/** Name and password, as they were typed. */
export interface Typed {
  name: string
  password: string
}

/** Signs this browser in. */
export async function signIn(typed: Typed, factor?: FactorProof): Promise<LoginResult> {
  const shown = { cookie: true, ...(await shownBrowser('auth.login')) }
  return await enter(() => api.auth.login.mutate({ ...typed, ...shown, ...(factor && { factor }) }))
}

/** The passkey says who it is. */
export async function signInWithPasskey(passkey: PasskeyResponse): Promise<LoginResult> {
  const shown = { cookie: true, ...(await shownBrowser('auth.loginWithPasskey')) }
  return await enter(() =>
    api.auth.loginWithPasskey.mutate({ ...shown, factor: { kind: 'passkey', passkey } }),
  )
}

/** @param ticket from `oidc.finish` */
export async function signInWithTicket(ticket: string, factor?: FactorProof): Promise<LoginResult> {
  const shown = { cookie: true, ...(await shownBrowser('oidc.login')) }
  return await enter(() => api.oidc.login.mutate({ ticket, ...shown, ...(factor && { factor }) }))
}

async function enter(signIn: () => Promise<LoginResult>): Promise<LoginResult> {
  const result = await whileSigningIn(signIn)
  onSignIn(result.person.id)
  return result
}

async function shownBrowser(procedure: string): Promise<{ proof?: string }> {
  const { proveLogin } = await import('../../../lib/auth/browser-proof.ts')
  const proof = await proveLogin(procedure)
  return proof === undefined ? {} : { proof }
}
