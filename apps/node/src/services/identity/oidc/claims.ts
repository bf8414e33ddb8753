/** Reads a user from the claims of an ID token and a UserInfo response. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ExternalUser } from '@holdfast/api/contract/identities'
import type { OidcConfig } from '@holdfast/api/contract/oidc'

export type Claims = Readonly<Record<string, unknown>>

/** OpenID Connect Core, section 2. */
const maxSubjectLength = 255
const maxNameLength = 256

/** A claim whose name contains dots, such as a URL, takes precedence over a nested one. */
export function claimOf(claims: Claims, path: string): unknown {
  if (Object.hasOwn(claims, path)) return claims[path]
  let value: unknown = claims
  for (const key of path.split('.')) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined
    value = (value as Claims)[key]
  }
  return value
}

export const withoutTrailingSlash = (issuer: string): string => issuer.replace(/\/$/, '')

const textOf = (value: unknown): string => (typeof value === 'string' ? value.trim() : '')

/** @throws HoldfastError `forbidden` if the user name or the subject is unusable */
export function userOf(claims: Claims, config: OidcConfig): ExternalUser {
  const { sub } = claims
  const name = textOf(claimOf(claims, config.nameClaim))
  if (typeof sub !== 'string' || sub === '' || sub.length > maxSubjectLength)
    throw new HoldfastError('forbidden', 'The provider sent an invalid subject (sub). Ask an administrator.')
  if (name === '' || name.length > maxNameLength)
    throw new HoldfastError(
      'forbidden',
      `The provider sent no usable user name in the claim ${config.nameClaim}. Ask an administrator to check the scopes and the user name claim.`,
    )
  return {
    // A subject is unique only for its issuer, so another issuer's users must not inherit accounts.
    subject: `${withoutTrailingSlash(config.issuer)}#${sub}`,
    name,
    displayName: textOf(claimOf(claims, config.displayNameClaim)).slice(0, maxNameLength) || name,
    // Providers send a single group as a string, and omit the claim for a user without groups.
    groups: [claimOf(claims, config.groupsClaim)].flat().filter((group) => typeof group === 'string'),
  }
}
