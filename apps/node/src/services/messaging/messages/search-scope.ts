/** Resolves the filters of a search query to channels, senders and times. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import { unspaced } from '@holdfast/api/contract/mentions'
import type { MessagesSearch } from '@holdfast/api/contract/messages'
import { inAnySpelling, nameWords } from '@holdfast/api/contract/name-match'
import { findByName } from '@holdfast/api/contract/name-text'
import { msg } from '@holdfast/api/contract/node-text'
import { parseSearchQuery, problemText, withJoinedFilters } from '@holdfast/api/contract/search-query'
import type { SearchFilters } from '../../../reader/protocol.ts'
import { findDirect } from '../../../state/direct-pairs.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { timeRangeOf } from './search-days.ts'

/** Login names that the error for an ambiguous name lists. */
const namedMatches = 5
const isUnspaced = new RegExp(`^${unspaced}+$`, 'u')

export interface SearchScope extends SearchFilters {
  /** Only channels that the user is a member of. */
  within: ChannelRecord[]
}

/** @throws HoldfastError `bad-request` for an invalid filter, `not-found` for an unknown name */
export function searchScope(
  { text, filters, timeZone = 'UTC' }: MessagesSearch,
  { directory, meNo, now }: { directory: Directory; meNo: number; now: number },
): SearchScope {
  const own = [...directory.channelsOf(meNo)]
  const me = directory.peopleByNo.get(meNo)
  if (filters !== true || me === undefined) return { text, within: own }
  const query = parseSearchQuery(text)
  if (query.problem !== null) throw new HoldfastError('bad-request', problemText(query.problem))
  const names = new Names(directory, me, own)
  return {
    text: query.words,
    excluded: query.excluded,
    within: query.in.length === 0 ? own : [...new Set(query.in.flatMap((name) => names.channels(name)))],
    ...(query.from.length > 0 && { senderNos: query.from.map((name) => names.sender(name).no) }),
    hasFile: query.hasFile,
    ...timeRangeOf(query, timeZone, now),
  }
}

/** The query with `from: anna` read as `from:anna`; null if it has no such filter, or an invalid one. */
export function withSpacedFilters(
  query: MessagesSearch,
  context: Parameters<typeof searchScope>[1],
): MessagesSearch | null {
  const joined = { ...query, text: withJoinedFilters(query.text) }
  if (query.filters !== true || joined.text === query.text) return null
  try {
    searchScope(joined, context)
    return joined
  } catch (error) {
    if (error instanceof HoldfastError) return null
    throw error
  }
}

class Names {
  readonly #directory: Directory
  readonly #me: PersonRecord
  readonly #own: readonly ChannelRecord[]
  #displayNames: { person: PersonRecord; words: string[][] }[] | undefined

  constructor(directory: Directory, me: PersonRecord, own: readonly ChannelRecord[]) {
    this.#directory = directory
    this.#me = me
    this.#own = own
  }

  sender(typed: string): PersonRecord {
    const person = this.#person(typed)
    if (person !== undefined) return person
    throw new HoldfastError('not-found', msg`There is no person called ${typed.replace(/^@/, '')}.`)
  }

  /** Only the user's own channels are consulted, so the answer is the same whether or not another channel has the name. */
  channels(typed: string): ChannelRecord[] {
    if (typed.includes(',@')) return this.#group(typed.split(',').map((name) => this.sender(name)))
    if (typed.startsWith('@')) return this.#direct(this.sender(typed))
    const name = typed.replace(/^#/, '')
    const channel = this.#own.find(({ id }) => id === name) ?? findByName(this.#own, name)
    if (channel !== undefined) return [channel]
    const person = typed.startsWith('#') ? undefined : this.#person(typed)
    if (person !== undefined) return this.#direct(person)
    throw new HoldfastError('not-found', msg`You are not in a channel called ${name}.`)
  }

  #direct(peer: PersonRecord): ChannelRecord[] {
    const channel = findDirect(this.#directory, this.#me.id, peer.id)
    return channel === undefined ? [] : [channel]
  }

  #group(others: readonly PersonRecord[]): ChannelRecord[] {
    const nos = [...new Set([this.#me, ...others].map(({ no }) => no))]
    return this.#own.filter(
      ({ kind, members }) =>
        kind === 'direct' && members.size === nos.length && nos.every((no) => members.has(no)),
    )
  }

  /** By login name, then by the whole display name, then by some of its words, which need no spaces in scripts such as Japanese. */
  #person(typed: string): PersonRecord | undefined {
    if (typed.toLowerCase() === 'me') return this.#me
    const name = typed.replace(/^@/, '')
    const exact = this.#directory.findPerson(name)
    if (exact !== undefined && this.#isVisible(exact)) return exact
    const wanted = nameWords(name)
    if (wanted[0]?.length === 0) return undefined
    this.#displayNames ??= [...this.#directory.people.values()]
      .filter((person) => this.#isVisible(person))
      .map((person) => ({ person, words: nameWords(person.displayName) }))
    const where = (test: Parameters<typeof inAnySpelling>[2]) =>
      this.#displayNames?.filter(({ words }) => inAnySpelling(wanted, words, test)) ?? []
    const whole = where(
      (parts, words) =>
        parts.join('') === words.join('') ||
        (parts.length === words.length && parts.every((part) => words.includes(part))),
    )
    const isPart = (part: string, words: string[]) =>
      words.includes(part) || (isUnspaced.test(part) && words.join('').includes(part))
    const found =
      whole.length > 0 ? whole : where((parts, words) => parts.every((part) => isPart(part, words)))
    if (found.length <= 1) return found[0]?.person
    const logins = found.slice(0, namedMatches).map(({ person }) => `@${person.name}`)
    throw new HoldfastError(
      'bad-request',
      msg`${found.length} people are called ${name}. Use a login name, such as ${logins.join(', ')}.`,
    )
  }

  /** A program may not list people, so it can name only the members of its channels. */
  #isVisible({ no, status }: PersonRecord): boolean {
    return status !== 'erased' && (this.#me.can === null || this.#own.some(({ members }) => members.has(no)))
  }
}
