'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import type { PreferenceChange } from '@holdfast/api/contract/preferences'
import { useCallback, useEffect, useRef } from 'react'
import { useShallow } from 'zustand/react/shallow'
import { useIsWatched, useLive, useMessaging } from '../use-messaging.tsx'
import { unreadOf } from './counts.ts'
import { type ChannelFlags, flagsOf, preferencesOf } from './preferences.ts'

/** Tells for any channel its unread count, and whether it is a favourite, muted or marked as unread. The function changes when the answers may have. */
export function useChannelFlags(): (channel: ChannelState) => ChannelFlags & { unread: number } {
  const state = useLive(
    useShallow(({ channels, waiting, me, seen, pendingReceipts }) => ({
      channels,
      waiting,
      me,
      seen,
      pendingReceipts,
    })),
  )
  return useCallback(
    (channel) => ({ ...flagsOf(state, channel.id), unread: unreadOf(state, channel) }),
    [state],
  )
}

/** Changes the user's preferences for a channel. */
export function useSetPreferences(): (channel: string, change: PreferenceChange) => void {
  const { outbox } = useMessaging()
  return (channel, change) => outbox.add({ t: 'prefer', channel, ...change })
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
    messaging.outbox.add({ t: 'prefer', channel, unreadFrom: 0 }, { isAutomatic: true })
  }, [messaging, channel, mark, isWatched])
}
