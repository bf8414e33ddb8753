import type { DeviceKey } from '@holdfast/api/client/device-key'
import { realmFor } from './realms.ts'

/** How to reach one node. Without a token, the session cookie authenticates. */
export interface NodeAccess {
  url: string
  token?: string
  deviceKey?: DeviceKey
}

/** Sends a request with the token and a DPoP proof (RFC 9449) of the key, where there are any. */
export async function signedFetch(
  { url, token, deviceKey }: NodeAccess,
  path: string,
  init: RequestInit,
): Promise<Response> {
  const target = new URL(url + path)
  const headers = new Headers(init.headers)
  if (token !== undefined) headers.set('authorization', `DPoP ${token}`)
  const claims = { htm: init.method ?? 'GET', htu: url + target.pathname, ...(token && { token }) }
  if (deviceKey !== undefined) headers.set('dpop', await deviceKey.proof(claims))
  return realmFor(url).fetch(target, { ...init, headers, credentials: 'same-origin' })
}
