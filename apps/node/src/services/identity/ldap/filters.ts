/** Search filters are built as objects, so that no name is ever parsed as filter syntax. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { LdapConfig } from '@holdfast/api/contract/ldap'
import {
  AndFilter,
  EqualityFilter,
  type Filter,
  FilterParser,
  OrFilter,
  PresenceFilter,
  SubstringFilter,
} from 'ldapts'

export const allOf = (...filters: Filter[]): Filter => new AndFilter({ filters })
export const anyOf = (filters: Filter[]): Filter => new OrFilter({ filters })
export const has = (attribute: string): Filter => new PresenceFilter({ attribute })
export const equals = (attribute: string, value: string | Buffer): Filter =>
  new EqualityFilter({ attribute, value })
export const contains = (attribute: string, text: string): Filter =>
  new SubstringFilter({ attribute, any: [text] })

/** @throws HoldfastError `bad-request` for invalid syntax */
export function configuredFilter(config: LdapConfig, field: 'userFilter' | 'groupFilter'): Filter {
  const text = config[field]
  try {
    // The parser accepts some filters with a missing closing parenthesis.
    if (text.split('(').length === text.split(')').length) return FilterParser.parseString(text)
  } catch {}
  throw new HoldfastError(
    'bad-request',
    `${field}: is not a valid LDAP filter; check the parentheses and escapes`,
  )
}
