'use client'
import type { PreferenceChange } from '@holdfast/api/contract/preferences'
import { useCallback, useEffect, useRef } from 'react'
import { useToasts } from '../../components/notice/toasts.tsx'
import { failureOf } from '../../lib/errors.ts'
import { useIsWatched, useLive, useMessaging } from '../use-messaging.tsx'
import { type ChannelFlags, flagsOf, preferencesOf } from './preferences.ts'

/** Tells for any channel ID whether it is a favourite, muted or marked as unread. The function changes when the answers may have. */
export function useChannelFlags(): (channel: string) => ChannelFlags {
  const channels = useLive((state) => state.channels)
  const waiting = useLive((state) => state.waiting)
  return useCallback((channel) => flagsOf({ channels, waiting }, channel), [channels, waiting])
}

/** Changes the user's preferences for a channel, and shows a refusal as a toast. */
export function useSetPreferences(): (channel: string, change: PreferenceChange) => void {
  const messaging = useMessaging()
  const toasts = useToasts()
  return (channel, change) => {
    const onRefused = (error: Error) => toasts.failure(failureOf(error))
    messaging.perform({ t: 'prefer', channel, ...change }, { onWait: () => {}, onRefused }).catch(onRefused)
  }
}

/**
 * For the open conversation: calls `drawLine` with the sequence before the user's unread mark. A mark that was set before the
 * conversation was opened is cleared once the user looks at the page.
 */
export function useUnreadMark(channel: string, drawLine: (after: number) => void): void {
  const messaging = useMessaging()
  const isWatched = useIsWatched()
  const mark = useLive((state) => preferencesOf(state, channel).unreadFrom)
  const toClear = useRef(mark)
  useEffect(() => {
    if (mark !== undefined) drawLine(mark - 1)
  }, [mark, drawLine])
  useEffect(() => {
    if (!isWatched || mark === undefined || mark !== toClear.current) return
    toClear.current = undefined
    // If this fails, the mark stays until the next opening.
    const ignore = () => {}
    messaging
      .perform({ t: 'prefer', channel, unreadFrom: 0 }, { onWait: ignore, onRefused: ignore })
      .catch(ignore)
  }, [messaging, channel, mark, isWatched])
}
