'use client'
import { useInfiniteQuery } from '@tanstack/react-query'
import { useCallback, useEffect, useMemo, useRef } from 'react'
import { api } from '../../../lib/api.ts'
import { cacheOf } from '../../../live/messages/message-store.ts'
import { useCacheOptions, useIsRevised, useRefetchIf } from '../../../live/messages/use-messages.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { type Thread, threadInCache, threadInWindow, threadPage } from './thread.ts'

const pageReplies = 50

/** The live thread of a stored message. Without a connection, it is as complete as the channel's window. */
export function useThread(channel: string, seq = 0) {
  const messaging = useMessaging()
  const entries = useLive((state) => state.conversations.get(channel)?.entries)
  const messages = useLive((state) => cacheOf(state, channel).messages)
  const isConnected = useLive((state) => state.link.state === 'live')
  const query = useInfiniteQuery({
    ...useCacheOptions(channel, ['thread', seq], seq > 0 && isConnected),
    queryFn: async ({ pageParam: before }) => {
      const { revision } = messaging.state
      const read = () => api.messages.thread.query({ channel, seq, before, limit: pageReplies })
      return { revision, ...(await messaging.loader.loadIntoCache(channel, () => read().then(threadPage))) }
    },
    initialPageParam: undefined as number | undefined,
    getNextPageParam: ({ more, replies }) => (more ? replies[0] : undefined),
  })
  const { data, error, fetchNextPage, refetch } = query
  const cached = useMemo(() => data && threadInCache(messages, data.pages), [messages, data])
  // Only the node can count the replies that are not loaded.
  const isRevised = useIsRevised(cached?.hasOlder ? [channel] : [], data?.pages)
  useRefetchIf(isRevised || cached?.hasUnplaced === true, query)
  // While an emptied cache is filled again, the panel keeps its scroll position and its composer.
  const previous = useRef<Thread>(undefined)
  useEffect(() => {
    if (cached || error) previous.current = cached
  })
  const inWindow = useMemo(
    () => (entries && !data ? threadInWindow(entries, seq) : null),
    [entries, data, seq],
  )
  return {
    thread: cached ?? (error ? undefined : previous.current) ?? inWindow,
    failure: error,
    retry: () => void refetch(),
    loadOlder: useCallback(async () => void (await fetchNextPage()), [fetchNextPage]),
  }
}
