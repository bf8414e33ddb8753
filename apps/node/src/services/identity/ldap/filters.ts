/** Search filters are built as objects, so that no name is ever parsed as filter syntax. */
import { isUtf8 } from 'node:buffer'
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
  try {
    return FilterParser.parseString(decodeLatin1(config[field]))
  } catch {
    throw new HoldfastError(
      'bad-request',
      `${field}: is not a valid LDAP filter; check the parentheses and escapes`,
    )
  }
}

const isBinary = (attribute: string): boolean => /(guid|sid|sidhistory)$/i.test(attribute)

/** Escapes are the octets of UTF-8 (RFC 4515, section 3). In a text attribute, octets that are not UTF-8 count as Latin-1. */
const decodeLatin1 = (text: string): string =>
  text.replace(/(?<=\()([^()=]*)=[^()]*/g, (item, attribute: string) =>
    isBinary(attribute)
      ? item
      : item.replace(/(?:\\[89a-f][\da-f])+/gi, (escapes) => {
          const octets = Buffer.from(escapes.replaceAll('\\', ''), 'hex')
          return isUtf8(octets) ? escapes : octets.toString('latin1')
        }),
  )
