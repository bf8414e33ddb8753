/** The list's filters and page, which are kept in the address. Of search words it has only a key, unless the wall view adds `text`. */
import { type FaultState, faultStates } from '@holdfast/api/contract/fault-list'
import { limits } from '@holdfast/api/contract/limits'
import type { Priority } from '@holdfast/api/contract/names'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { useSearchWords } from '../../../session/use-search-words.ts'
import { priorityNames } from '../card/state-label.tsx'
import type { ListQuery } from './merge-faults.ts'

export interface ListAddress {
  state?: FaultState | undefined
  priority?: Priority | undefined
  /** A channel's ID. `channel` belongs to the side panels. */
  conversation?: string | undefined
  source?: string | undefined
  text?: string | undefined
  /** From 1. */
  page: number
  before?: string | undefined
}

const maxPage = 10_000

export const noFilters = {
  priority: undefined,
  conversation: undefined,
  source: undefined,
  text: undefined,
  search: undefined,
}

export const isFiltered = ({ priority, conversation, source, text }: ListAddress): boolean =>
  Boolean(priority ?? conversation ?? source ?? text)

export function useListAddress(): ListAddress {
  const query = usePageQuery()
  const get = (name: string) => query.get(name)?.trim() || undefined
  const words = useSearchWords('search') || undefined
  const page = Number(get('page'))
  return {
    state: faultStates.find((each) => each === get('state')),
    priority: (Object.keys(priorityNames) as Priority[]).find((each) => each === get('priority')),
    conversation: get('conversation'),
    source: get('source'),
    text: get('text')?.slice(0, limits.searchLength) ?? words,
    page: Number.isInteger(page) && page > 1 ? Math.min(page, maxPage) : 1,
    before: get('before'),
  }
}

export const filtersOf = ({ state, priority, conversation, source, text }: ListAddress): ListQuery => ({
  ...{ state, priority, source, text },
  channels: conversation === undefined ? undefined : [conversation],
})

/** Any change other than of the page returns to the first page. */
export function changeList(
  changes: Partial<ListAddress> & { wall?: 1 | undefined; search?: string | undefined },
  { replace = false } = {},
): void {
  const query = new URLSearchParams(location.search)
  const all = { before: undefined, ...changes, page: changes.page === 1 ? undefined : changes.page }
  for (const [name, value] of Object.entries(all))
    if (value === undefined || value === '') query.delete(name)
    else query.set(name, String(value))
  changeQuery(`${location.pathname}?${query}`, { replace })
}
