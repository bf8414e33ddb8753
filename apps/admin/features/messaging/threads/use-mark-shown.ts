'use client'
import { useCallback, useEffect, useRef, useState } from 'react'
import { unreadThreadsOf } from '../../../live/channels/preferences.ts'
import { useIsWatched, useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { useUrgentCount } from '../urgent/use-urgent.ts'
import { useIsAttended } from '../urgent/use-urgent-opening.ts'

/** Returns the callback for the messages on the screen. They count as read only while the user is looking at the page. */
export function useMarkShown(
  channel: string,
  replies: readonly { seq: number }[],
): (sequences: number[]) => void {
  const messaging = useMessaging()
  const isWatched = useIsWatched()
  const isAttended = useIsAttended()
  const hasUrgent = useUrgentCount((other) => other === channel) > 0
  // A read receipt would end an urgent alert on all of the user's devices.
  const isReading = hasUrgent ? isAttended : isWatched
  const onScreen = useRef<number[]>([])
  // A reply and its unread mark arrive in either order.
  const [seen, setSeen] = useState(0)
  const read = useLive(
    (state) =>
      unreadThreadsOf(state, channel).find(
        ({ last }) => last <= seen && replies.some(({ seq }) => seq === last),
      )?.last,
  )
  useEffect(() => {
    if (read !== undefined) messaging.reading.markThreadRead(channel, read)
  }, [messaging, channel, read])
  const onShown = useCallback(
    (sequences: number[]) => {
      onScreen.current = sequences
      if (!isReading) return
      messaging.reading.markShown(channel, sequences)
      setSeen((before) => Math.max(before, ...sequences))
    },
    [messaging, channel, isReading],
  )
  useEffect(() => onShown(onScreen.current), [onShown])
  return onShown
}
