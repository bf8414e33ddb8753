/** How a pair or a larger set of people identifies its one direct channel. */
import { createHash } from 'node:crypto'
import type { ChannelRecord, Directory, PersonRecord } from './directory.ts'

const idDigits = 20

export const directKeyOf = (a: string, b: string): string => [a, b].sort().join(':')

/** The key of 3 or more people. It has no colon, so that no version mistakes the channel for that of a pair. */
export const groupKeyOf = (people: readonly string[]): string => people.toSorted().join(',')

export const isPairKey = (directKey: string | null): directKey is string => directKey?.includes(':') === true

/** Members of a direct channel never change, and erased people stay in it. */
export const isDirectGroup = ({ kind, members }: Pick<ChannelRecord, 'kind' | 'members'>): boolean =>
  kind === 'direct' && members.size > 2

/** Ordered by login name. */
export const peopleIn = (
  { peopleByNo }: Pick<Directory, 'peopleByNo'>,
  { members }: ChannelRecord,
): PersonRecord[] =>
  [...members.keys()].flatMap((no) => peopleByNo.get(no) ?? []).sort((a, b) => (a.name < b.name ? -1 : 1))

/** The other person's id; in the channel with oneself, the person's own. */
export const peerIdOf = (directKey: string, personId: string): string =>
  directKey.split(':').find((id) => id !== personId) ?? personId

/**
 * The id of a new direct channel. It is derived from the pair, so the core and a disconnected edge node choose the same one, and
 * it still identifies the pair after a restore has lost the channel. A stored channel may have a random id, so look a pair up by its key.
 */
export function directChannelId(a: string, b: string): string {
  const hash = createHash('sha256').update(directKeyOf(a, b)).digest('hex')
  return `c_${BigInt(`0x${hash}`).toString(36).slice(-idDigits)}`
}

export function findDirect(
  directory: Directory,
  personId: string,
  peerId: string,
): ChannelRecord | undefined {
  const key = directKeyOf(personId, peerId)
  const own = directory.channelsOf(directory.people.get(personId)?.no ?? 0)
  return [...own].find(({ directKey }) => directKey === key)
}
