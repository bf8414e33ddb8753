/** Subscribes to each query that a component shows, and puts the node's changes into the cache. */
import type { Listener, LiveQueries } from '@holdfast/api/client/live-queries'
import { type Query, type QueryCache, type QueryKey, replaceEqualDeep } from '@tanstack/react-query'

interface LiveMeta extends Pick<Listener, 'delayMs' | 'isBackground'>, Record<string, unknown> {
  /** For a query that is not 1 call, such as a paged list: the key of the call whose changes make it load again. */
  refetchOn?: QueryKey
}

declare module '@tanstack/react-query' {
  interface Register {
    queryMeta: LiveMeta
  }
}

/** The call behind one of tRPC's keys. A longer key belongs to a query with a result of its own shape. */
function callOf([path, details, ...more]: QueryKey): { path: string; input: unknown } | null {
  const { type, input } = (details ?? {}) as { type?: string; input?: unknown }
  return Array.isArray(path) && type === 'query' && more.length === 0 ? { path: path.join('.'), input } : null
}

/** Such a query needs no refetch when another component begins to show it. */
export function isKeptCurrent({ queryKey }: Pick<Query, 'queryKey'>, live: LiveQueries): boolean {
  const call = callOf(queryKey)
  return call !== null && live.follows(call.path, call.input)
}

function subscribe(query: Query, live: LiveQueries): (() => void) | null {
  const { refetchOn, delayMs, isBackground } = query.meta ?? {}
  const call = callOf(refetchOn ?? query.queryKey)
  if (call === null) return null
  // Its failure is stored in the query.
  const refetch = () => void query.fetch(undefined, { cancelRefetch: true }).catch(() => {})
  let previous: unknown
  const onData = (data: unknown) => {
    const isFetching = query.state.fetchStatus !== 'idle'
    if (refetchOn === undefined) return void query.setData(data, { manual: false })
    // The refetch may repeat this very call, and a result over HTTP is a new object each time.
    const current = replaceEqualDeep(previous, data)
    if (current !== previous && !(previous === undefined && isFetching)) refetch()
    previous = current
  }
  return live.subscribe(call.path, call.input, { onData, onError: refetch, delayMs, isBackground })
}

export function followQueryCache(cache: QueryCache, live: LiveQueries): void {
  const endings = new Map<Query, (() => void) | null>()
  cache.subscribe(({ type, query }) => {
    const isShown = type !== 'removed' && query.isActive()
    if (isShown === endings.has(query)) return
    if (isShown) endings.set(query, subscribe(query, live))
    else {
      endings.get(query)?.()
      endings.delete(query)
    }
  })
}
