import type { FactorProof } from '@holdfast/api/contract/factors'

export interface SessionPayload {
  id: string
  personId: string
  tokenHash: string
  deviceId: string | null
  userAgent: string
  remote: string
  expiresAt: number
  /** SHA-256 of the hash that the password was checked against, hex; absent: none was asked for. */
  checked?: string
  /** What was shown besides the password. */
  factor?: ShownFactor
  /** The session that stands for the factor. */
  after?: string
  /** SHA-256 of the cookie by which the browser is known, hex; absent: it is no browser's. */
  browser?: string
  /** The origin of the browser's page. */
  origin?: string
  /** The device that was shown at the sign-in, though the session is not bound to it. */
  shownOn?: string
  /** Set for directory accounts. `ldap-cache`: the directory was unreachable, and the cached password matched. */
  method?: 'ldap' | 'ldap-cache'
  /** Set for single sign-on. `isFresh`: the user entered credentials, rather than the provider reusing its session. */
  sso?: { isFresh: boolean }
}

/** `session`: one that was opened with a factor a moment before. */
export type ShownFactor = FactorProof['kind'] | 'session'
