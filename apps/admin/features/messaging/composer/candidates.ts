/** Whom a mention can name: suggestions for the composer, and the names in a draft that the message will not reach. */

import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { spellingsOf } from '@holdfast/api/contract/fold-text'
import { channelAliases, channelMention, findMentions } from '@holdfast/api/contract/mentions'

interface Person {
  id: string
  name: string
  displayName: string
}

export interface MentionedRole extends Pick<DutyRoleView, 'name' | 'handle' | 'holders'> {
  /** Without a holder in this channel, the mention means `@channel`. */
  fallsBack: boolean
}

export interface Audience {
  me: string | undefined
  members: readonly Person[]
  /** Everybody who can be mentioned, whether a member or not. */
  people: readonly Person[]
  groups: readonly { name: string; members: readonly { id: string }[] }[]
  roles?: readonly MentionedRole[]
}

export type Candidate =
  | { kind: 'member' | 'outsider'; name: string; person: Person }
  | { kind: 'group'; name: string; size: number }
  | { kind: 'role'; name: string; role: MentionedRole }
  | { kind: 'channel'; name: string }

const shownCandidates = 8

/** Members first, then `@channel`, duty roles and groups, then other people. An exact name comes before all, so that Enter keeps it. */
export function candidatesFor(
  query: string,
  { me, members, people, groups, roles = [] }: Audience,
): Candidate[] {
  const spellings = spellingsOf(query)
  const [typed = ''] = spellings
  const matches = (...texts: string[]) =>
    texts
      .flatMap(spellingsOf)
      .flatMap((text) => [text, ...text.split(/[\s._-]+/)])
      .some((word) => spellings.some((each) => word.startsWith(each)))
  const found = (all: readonly Person[], kind: 'member' | 'outsider') =>
    all
      .filter(({ name, displayName }) => name !== channelMention && matches(name, displayName))
      .sort((a, b) => Number(a.id === me) - Number(b.id === me) || a.displayName.localeCompare(b.displayName))
      .map((person): Candidate => ({ kind, name: person.name, person }))
  const memberIds = new Set(members.map(({ id }) => id))
  // The node resolves a name to a member before a group.
  const taken = new Set([channelMention, ...members.map(({ name }) => name)])
  const isFree = (alias: string) => ![...members, ...people, ...groups].some(({ name }) => name === alias)
  // An alias is offered from its second letter, so that it does not crowd out names.
  const aliases = typed.length < 2 ? [] : channelAliases.filter((alias) => matches(alias) && isFree(alias))
  const all: Candidate[] = [
    ...found(members, 'member'),
    ...(matches(channelMention) ? [{ kind: 'channel' as const, name: channelMention }] : []),
    ...aliases.map((name) => ({ kind: 'channel' as const, name })),
    ...roles
      .filter(({ handle, name }) => !taken.has(handle) && matches(handle, name))
      .map((role) => ({ kind: 'role' as const, name: role.handle, role })),
    ...groups
      .filter(({ name }) => !taken.has(name) && matches(name))
      .map(({ name, members }) => ({ kind: 'group' as const, name, size: members.length })),
    ...found(typed === '' ? [] : people.filter(({ id }) => !memberIds.has(id)), 'outsider'),
  ]
  const isExact = ({ name }: Candidate) => Number(name === query.toLowerCase())
  return all.sort((a, b) => isExact(b) - isExact(a)).slice(0, shownCandidates)
}

export type Unreached =
  | { kind: 'role'; name: string; cause: 'fallback' | 'vacant' | 'outside' }
  | { kind: 'person'; name: string }
  | { kind: 'group'; name: string; outsiders: number }

/** The mentioned people who are not in the channel, the groups that have such people, and the duty roles without a holder in it. */
export function unreachedBy(text: string, { members, people, groups, roles = [] }: Audience): Unreached[] {
  const memberIds = new Set(members.map(({ id }) => id))
  const reached = new Set([channelMention, ...members.map(({ name }) => name)])
  const peopleByName = new Map(people.map((person) => [person.name, person]))
  const found = findMentions(text, (name): Unreached | null | undefined => {
    if (reached.has(name)) return null
    const outsiders = groups
      .find((group) => group.name === name)
      ?.members.filter(({ id }) => !memberIds.has(id))
    if (outsiders) return outsiders.length === 0 ? null : { kind: 'group', name, outsiders: outsiders.length }
    const role = roles.find(({ handle }) => handle === name)
    if (role?.holders.some(({ id }) => memberIds.has(id))) return null
    if (role) {
      const cause = role.fallsBack ? 'fallback' : role.holders.length > 0 ? 'outside' : 'vacant'
      return { kind: 'role', name: role.name, cause }
    }
    const person = peopleByName.get(name)
    return person && { kind: 'person', name: person.displayName }
  })
  return [...new Map(found.map(({ name, target }) => [name, target])).values()].filter(
    (each) => each !== null,
  )
}
