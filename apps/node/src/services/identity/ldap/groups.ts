/**
 * Nested group membership. Sign-in walks up from one user and the sync walks down from the mapped groups; both follow the member
 * attribute within the group base and filter, so they agree. `memberOf` is not used, because it needs an overlay in OpenLDAP, and
 * Active Directory's matching rule for nested groups takes seconds in a large domain.
 */
import { type LdapConfig, type LdapGroups, maxLdapGroupResults } from '@holdfast/api/contract/ldap'
import type { Filter } from 'ldapts'
import { type Entry, type LdapConnection, textsOf, valuesOf } from './connection.ts'
import { dnKey, firstValue } from './dn.ts'
import { allOf, anyOf, configuredFilter, contains, equals, has } from './filters.ts'
import { ldapError } from './ldap-error.ts'
import { primaryGroupSid } from './user-entry.ts'

/** RFC 4511, section 4.5.1.8. */
const noAttributes = ['1.1']
const termsPerFilter = 100
/** Active Directory returns at most 1,500 values at a time. */
const rangeValues = 1000
const maxMembers = 1_000_000

type Connection = Pick<LdapConnection, 'search' | 'url'>

const sidKey = (sid: Buffer) => `sid ${sid.toString('hex')}`

export class LdapGroupReader {
  readonly #connection: Connection
  readonly #config: LdapConfig
  readonly #base: string
  /** POSIX groups list sign-in names, and cannot be nested. */
  readonly #listsNames: boolean
  readonly #mapped: string[]

  constructor(connection: Connection, config: LdapConfig) {
    this.#connection = connection
    this.#config = config
    this.#base = config.groupBase ?? config.userBase
    this.#listsNames = config.memberAttribute.toLowerCase() === 'memberuid'
    this.#mapped = [...new Set(config.mappings.map(({ external }) => external))]
  }

  async search(text: string): Promise<LdapGroups> {
    const filter = text === '' ? has('objectClass') : contains('cn', text)
    const entries = await this.#find(filter, noAttributes, maxLdapGroupResults + 1)
    const hasMore = entries.length > maxLdapGroupResults
    // Without this, a group whose name is part of many other names could not be found.
    const exact = hasMore && text !== '' ? await this.#find(equals('cn', text), noAttributes, 10) : []
    const dns = [...new Set([...exact, ...entries].map(({ dn }) => dn))].slice(0, maxLdapGroupResults)
    const groups = dns.map((dn) => ({ dn, name: firstValue(dn) }))
    return { groups: groups.sort((a, b) => a.name.localeCompare(b.name, 'en')), hasMore }
  }

  /** The mapped groups of one user. */
  async groupsOf(user: Entry): Promise<string[]> {
    if (this.#mapped.length === 0) return []
    const { memberAttribute } = this.#config
    const sid = primaryGroupSid(user)
    const terms = this.#memberValues(user).map((value) => equals(memberAttribute, value))
    if (sid !== null) terms.push(equals('objectSid', sid))
    const found = new Set<string>()
    while (terms.length > 0)
      for (const { dn } of await this.#find(anyOf(terms.splice(0, termsPerFilter)), noAttributes)) {
        if (!found.has(dnKey(dn)) && !this.#listsNames) terms.push(equals(memberAttribute, dn))
        found.add(dnKey(dn))
      }
    return this.#mapped.filter((dn) => found.has(dnKey(dn)))
  }

  /** The mapped groups that were renamed, moved or deleted. A group whose RDN is not its `cn` also counts. */
  async missingGroups(): Promise<string[]> {
    const terms = this.#mapped.map((dn) => equals('cn', firstValue(dn)))
    const found = new Set<string>()
    while (terms.length > 0)
      for (const { dn } of await this.#find(anyOf(terms.splice(0, termsPerFilter)), noAttributes))
        found.add(dnKey(dn))
    return this.#mapped.filter((dn) => !found.has(dnKey(dn)))
  }

  /** Reads the members of all mapped groups, and returns the equivalent of `groupsOf` for any user. */
  async memberships(): Promise<(user: Entry) => string[]> {
    if (this.#mapped.length === 0) return () => []
    const attributes = this.#config.kind === 'active-directory' ? ['objectSid'] : noAttributes
    const entries = await this.#find(has('objectClass'), attributes)
    const groups = new Map(entries.map((entry) => [dnKey(entry.dn), entry]))
    const directMembers = new Map<Entry, string[]>()
    const closures = new Map<string, Set<string>>()
    for (const dn of this.#mapped) {
      if (!groups.has(dnKey(dn)))
        throw ldapError(
          'group-not-found',
          `The mapped group ${dn} is not among the groups in ${this.#base}. Correct or remove the mapping, or check the group base and filter.`,
        )
      // The iteration includes keys that are added during it, each once, so a cycle ends.
      const keys = new Set([dnKey(dn)])
      for (const key of keys) {
        const group = groups.get(key)
        if (group === undefined) continue
        const members = directMembers.get(group) ?? (await this.#memberKeys(group))
        directMembers.set(group, members)
        for (const member of members) keys.add(member)
      }
      closures.set(dn, keys)
    }
    return (user) => {
      const sid = primaryGroupSid(user)
      const keys = [...this.#memberValues(user).map(this.#key), ...(sid === null ? [] : [sidKey(sid)])]
      return this.#mapped.filter((dn) => keys.some((key) => closures.get(dn)?.has(key)))
    }
  }

  readonly #key = (value: string): string => (this.#listsNames ? `name ${value}` : dnKey(value))

  #memberValues(user: Entry): string[] {
    return this.#listsNames ? textsOf(user, this.#config.nameAttribute) : [user.dn]
  }

  async #memberKeys(group: Entry): Promise<string[]> {
    return [...(await this.#members(group.dn)).map(this.#key), ...valuesOf(group, 'objectSid').map(sidKey)]
  }

  /** Follows ranged values ([MS-ADTS], section 3.1.1.3.1.3.3), whose last range ends with `*`. */
  async #members(dn: string): Promise<string[]> {
    const attribute = this.#config.memberAttribute.toLowerCase()
    let members: string[] = []
    while (members.length < maxMembers) {
      const from = members.length
      const isRanged = from > 0 || this.#config.kind === 'active-directory'
      const [entry] = await this.#connection.search({
        base: dn,
        scope: 'base',
        filter: has('objectClass'),
        attributes: [isRanged ? `${attribute};range=${from}-${from + rangeValues - 1}` : attribute],
      })
      if (entry === undefined) break
      const range = [...entry.attributes.keys()].find((name) =>
        name.startsWith(`${attribute};range=${from}-`),
      )
      if (range === undefined && from === 0) return textsOf(entry, attribute)
      if (range === undefined) break
      members = members.concat(textsOf(entry, range))
      if (range.endsWith('-*')) return members
      if (members.length === from) break
    }
    throw ldapError(
      'partial',
      `${this.#connection.url} returned only part of the members of ${dn}. Try again.`,
    )
  }

  #find(filter: Filter, attributes: string[], limit?: number): Promise<Entry[]> {
    return this.#connection.search({
      base: this.#base,
      filter: allOf(configuredFilter(this.#config, 'groupFilter'), filter),
      attributes,
      ...(limit !== undefined && { limit }),
    })
  }
}
