'use client'

import { usePathname, useSearchParams } from 'next/navigation'
import { useSyncExternalStore } from 'react'
import { createStore } from 'zustand'

/** Counts the changes of the history by this page, for which the browser has no event. */
const writes = createStore(() => 0)

function subscribe(listener: () => void): () => void {
  const unsubscribe = writes.subscribe(listener)
  window.addEventListener('popstate', listener)
  return () => {
    unsubscribe()
    window.removeEventListener('popstate', listener)
  }
}

let interceptor: ((search: string, replace: boolean) => void) | null = null

/** Lets the open page arrange the history entries of `changeQuery`; null ends that. */
export function interceptQueryChanges(next: typeof interceptor): void {
  interceptor = next
}

export function writeHistory(mode: 'push' | 'replace', address: string | URL, state: object | null): void {
  window.history[`${mode}State`](state, '', address)
  writes.setState((count) => count + 1)
}

/** Moves to another address of the open page. Nothing is loaded, so it also works while the node is unreachable. */
export function changeQuery(address: string | URL, { replace = false } = {}): void {
  if (interceptor) interceptor(new URL(address, window.location.href).search, replace)
  else writeHistory(replace ? 'replace' : 'push', address, null)
}

/**
 * The query string of the open page. It is read from the address bar, because Next's router can miss a history change that
 * follows closely on a navigation.
 */
export function usePageQuery(): URLSearchParams {
  const pathname = usePathname()
  const routed = `?${useSearchParams()}`
  // While a navigation renders, the address bar still shows the previous page.
  const current = (): string => (window.location.pathname === pathname ? window.location.search : routed)
  return new URLSearchParams(useSyncExternalStore(subscribe, current, () => routed))
}
