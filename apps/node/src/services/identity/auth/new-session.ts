import type { LoginResult } from '@holdfast/api/contract/auth'
import type { Origin } from '@holdfast/api/contract/calls'
import { newId } from '../../../platform/random.ts'
import type { SessionPayload, ShownFactor } from '../../../state/apply/session-payload.ts'
import type { DeviceRecord, PersonRecord } from '../../../state/directory.ts'
import { hashToken, newSessionToken } from '../../../trust/tokens.ts'

const dayMs = 86_400_000
/** The scheme, the longest DNS name and a port. */
const maxOriginLength = 267

interface Opening extends Origin {
  isBrowser: boolean
  /** The hash that the password was checked against. */
  passwordHash?: string
  factor?: ShownFactor
  /** The session in which the factor was shown. */
  after?: string
  method?: 'ldap' | 'ldap-cache'
  sso?: { isFresh: boolean }
  /** Milliseconds since 1970, and how long it lives. */
  now: number
  days: number
}

/** What is stored of a new session, and what only its client gets to know. */
export function newSession(
  person: PersonRecord,
  device: DeviceRecord | null,
  {
    remote,
    userAgent,
    host,
    browser,
    isBrowser,
    passwordHash,
    factor,
    after,
    method,
    sso,
    now,
    days,
  }: Opening,
): { session: SessionPayload; secrets: { token: string; browser?: string } } {
  const token = newSessionToken()
  // A browser cannot prove a key with each request, so what its cookie holds is bound to none.
  const isBound = device?.status === 'approved' && !isBrowser
  const session = {
    id: newId('s'),
    personId: person.id,
    tokenHash: token.hash,
    deviceId: isBound ? device.id : null,
    userAgent: userAgent.slice(0, 200),
    remote,
    expiresAt: now + days * dayMs,
    ...(device && !isBound && { shownOn: device.id }),
    ...(passwordHash !== undefined && { checked: hashToken(passwordHash) }),
    ...(factor && { factor }),
    ...(after !== undefined && { after }),
    ...(method && { method }),
    ...(sso && { sso }),
  }
  if (!isBrowser) return { session, secrets: { token: token.token } }
  const place = browser ?? newSessionToken().token
  const origin = URL.parse(`https://${host ?? ''}`)?.origin
  return {
    session: {
      ...session,
      browser: hashToken(place),
      ...(origin !== undefined && origin.length <= maxOriginLength && { origin }),
    },
    secrets: { token: token.token, browser: place },
  }
}

export function loginResult(
  person: PersonRecord,
  session: SessionPayload,
  device: DeviceRecord | null,
): LoginResult {
  const { id, name, displayName, role } = person
  const deviceStatus = device === null || device.status === 'revoked' ? null : device.status
  return {
    sessionId: session.id,
    person: { id, name, displayName, role },
    mustChange: person.mustChange,
    deviceId: device?.id ?? null,
    deviceStatus,
    expiresAt: session.expiresAt,
  }
}
