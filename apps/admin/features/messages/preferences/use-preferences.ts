'use client'
import type { PreferenceChange } from '@holdfast/api/contract/preferences'
import { useCallback } from 'react'
import { useToasts } from '../../../components/toasts.tsx'
import { failureOf } from '../../../lib/errors.ts'
import { useLive, useMessaging } from '../use-messaging.tsx'
import { type ChannelFlags, flagsOf } from './preferences.ts'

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
