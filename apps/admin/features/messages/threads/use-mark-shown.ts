'use client'
import { useCallback, useEffect, useRef } from 'react'
import { useUrgentCount } from '../urgent/use-urgent.ts'
import { useIsAttended } from '../urgent/use-urgent-opening.ts'
import { useIsWatched, useMessaging } from '../use-messaging.tsx'

/** Returns the callback for the messages on the screen. They count as read only while the user is looking at the page. */
export function useMarkShown(channel: string): (sequences: number[]) => void {
  const messaging = useMessaging()
  const isWatched = useIsWatched()
  const isAttended = useIsAttended()
  const hasUrgent = useUrgentCount((other) => other === channel) > 0
  // A read receipt would end an urgent alert on all of the user's devices.
  const isReading = hasUrgent ? isAttended : isWatched
  const onScreen = useRef<number[]>([])
  const onShown = useCallback(
    (sequences: number[]) => {
      onScreen.current = sequences
      if (isReading) messaging.markShown(channel, sequences)
    },
    [messaging, channel, isReading],
  )
  useEffect(() => onShown(onScreen.current), [onShown])
  return onShown
}
