/** Orders the conversations, people and open channels that typed text can lead to. */

import { matchRank, nameWords } from '@holdfast/api/contract/name-match'
import type { ChannelKind } from '@holdfast/api/contract/names'

export interface Destination {
  /** `conversation`: the user is in it. `person`: no direct conversation exists yet. `open`: a channel to join. */
  type: 'conversation' | 'person' | 'open'
  /** Of the channel or the person. */
  id: string
  kind: ChannelKind
  title: string
  /** The channel's name, or the person's login name; null: it has neither. */
  name: string | null
  person?: { id: string; name: string; displayName: string }
  unread: number
  isArchived: boolean
  /** Time of the last message; 0: unknown. */
  lastAt: number
}

const types: Destination['type'][] = ['conversation', 'person', 'open']
const folded = new WeakMap<Destination, string[][][]>()

function rankOf(typed: readonly string[][], destination: Destination): number {
  const names = folded.get(destination) ?? [destination.title, destination.name ?? ''].map(nameWords)
  folded.set(destination, names)
  return Math.max(...names.map((name) => matchRank(typed, name)))
}

/**
 * Best match first; among equals unread, then recently opened, then recently active. `@` finds only people and `#` only channels.
 * @param visited ids of the channels opened in this tab, the open one first
 */
export function findDestinations(
  all: readonly Destination[],
  text: string,
  visited: readonly string[] = [],
): Destination[] {
  const typed = nameWords(text).filter((words) => words.length > 0)
  const sigil = /^\s*([@#])/.exec(text)?.[1]
  if (typed.length === 0 && sigil === undefined && text.trim() !== '') return []
  // The open conversation comes last, so that Enter returns to the previous one.
  const recency = (id: string) => {
    const at = visited.indexOf(id)
    return at === 0 ? -1 : at < 0 ? 0 : visited.length - at
  }
  return all
    .filter(({ kind }) => sigil === undefined || (sigil === '@') === (kind === 'direct'))
    .map((each) => ({ each, rank: typed.length > 0 ? rankOf(typed, each) : Number(!each.isArchived) }))
    .filter(({ rank }) => rank > 0)
    .sort(
      ({ each: a, rank: rankA }, { each: b, rank: rankB }) =>
        rankB - rankA ||
        Number(a.isArchived) - Number(b.isArchived) ||
        types.indexOf(a.type) - types.indexOf(b.type) ||
        Number(b.unread > 0) - Number(a.unread > 0) ||
        recency(b.id) - recency(a.id) ||
        b.lastAt - a.lastAt ||
        a.title.localeCompare(b.title),
    )
    .map(({ each }) => each)
}
