/**
 * The browser keeps addresses in its history after a sign-out. An address therefore has only a random key for a search, and the words are
 * in the tab store. Back and a reload find them there, and the next user finds nothing.
 */
import { useCallback, useEffect } from 'react'
import { create } from 'zustand'
import { usePageQuery } from '../lib/navigation/page-query.ts'
import { type Items, readJson } from '../lib/storage/items.ts'
import { openTabStore } from '../lib/storage/tab-store.ts'
import { useSession } from './use-session.ts'

const item = 'holdfast-searches'
/** Each pause in typing makes one. Back to an older search shows an empty field. */
const keptSearches = 200

const useOpened = create<{ person?: string; items?: Items }>(() => ({}))

async function open(person: string): Promise<Items> {
  const items = await openTabStore(person)
  useOpened.setState({ person, items })
  return items
}

const searchesIn = (items: Items): [key: string, words: string][] => readJson(items, item) ?? []

/** The words whose key is in this parameter of the address; null while the store is being read. */
export function useSearchWords(parameter: string): string | null {
  const { personId } = useSession()
  const key = usePageQuery().get(parameter)
  const items = useOpened(({ person, items }) => (person === personId ? items : undefined))
  useEffect(() => void open(personId), [personId])
  if (key === null) return ''
  return items === undefined ? null : (new Map(searchesIn(items)).get(key) ?? '')
}

/** Returns the function that stores search words, and resolves to their key for the address. */
export function useKeepSearch(): (words: string) => Promise<string> {
  const { personId } = useSession()
  return useCallback(
    async (words) => {
      const items = await open(personId)
      const key = Math.random().toString(36).slice(2, 10)
      items.write(item, JSON.stringify([...searchesIn(items), [key, words]].slice(-keptSearches)))
      return key
    },
    [personId],
  )
}
