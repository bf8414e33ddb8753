'use client'
/** How views get messages: they name them, and the store or the node supplies the content. */
import { isSameMessage, type MessageRef } from '@holdfast/api/client/queued'
import type { Entry } from '@holdfast/api/contract/frames'
import { type QueryKey, useQuery } from '@tanstack/react-query'
import { useEffect } from 'react'
import type { WaitingMessage } from '../live-state.ts'
import { useLive, useMessaging } from '../use-messaging.tsx'
import { cacheOf, findMessage } from './message-store.ts'

/** A burst of changes causes 1 request. */
const refetchDelayMs = 300

/** The options of a query that fills the channel's cache. It runs again each time that the cache is emptied. */
export function useCacheOptions(channel: string, key: QueryKey, isNeeded: boolean) {
  const generation = useLive((state) => cacheOf(state, channel).generation)
  const isReadable = useLive((state) => state.channels.has(channel))
  return {
    queryKey: ['cache', channel, generation, ...key],
    enabled: isNeeded && isReadable,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  }
}

/** A stored or queued message. Null: it does not exist, or the user may not read it. Undefined: it has not been loaded. */
export function useMessage(channel: string, message: MessageRef) {
  const { loader } = useMessaging()
  const seq = typeof message === 'number' ? message : 0
  const entry = useLive((state): Entry | WaitingMessage | null | undefined => {
    const found = findMessage(state, channel, message)
    if (typeof message === 'number')
      return found ?? (seq < (state.channels.get(channel)?.floor ?? Infinity) ? null : undefined)
    return found ?? state.waiting.get(channel)?.find((each) => isSameMessage(each, message)) ?? null
  })
  const { isSuccess, isError } = useQuery({
    ...useCacheOptions(channel, ['message', seq], entry === undefined),
    queryFn: () => loader.loadMessage(channel, seq),
  })
  return { entry: entry ?? (isSuccess ? null : entry), isError }
}

/**
 * Whether a message in one of the channels has changed or gone since the node computed a list from them.
 * @param pages each with the store's `revision` before its request
 */
export function useIsRevised(
  channels: readonly string[],
  pages: readonly { revision: number }[] = [],
): boolean {
  const readAt = Math.min(...pages.map(({ revision }) => revision))
  return useLive(({ revisions }) => channels.some((channel) => (revisions.get(channel) ?? 0) > readAt))
}

interface Refetchable {
  isFetching: boolean
  isError: boolean
  refetch: () => Promise<unknown>
}

/** @returns whether the result may be shown: it is current, or is about to be replaced */
export function useRefetchIf(isOutdated: boolean, { isFetching, isError, refetch }: Refetchable): boolean {
  const isDue = isOutdated && !isFetching && !isError
  useEffect(() => {
    if (!isDue) return
    const timer = setTimeout(() => void refetch(), refetchDelayMs)
    return () => clearTimeout(timer)
  }, [isDue, refetch])
  return !(isOutdated && isError)
}
