'use client'
import { createContext, useContext, useSyncExternalStore } from 'react'
import type { LiveState } from './live-state.ts'
import type { Messaging } from './messaging.ts'

export const MessagingContext = createContext<Messaging | null>(null)

export function useMessaging(): Messaging {
  const messaging = useContext(MessagingContext)
  if (messaging === null) throw new Error('useMessaging is used outside of the message pages.')
  return messaging
}

/** A part of the live state; `select` has to give the same object as long as nothing changed. */
export function useLive<Part>(select: (state: LiveState) => Part): Part {
  const messaging = useMessaging()
  const read = () => select(messaging.state)
  return useSyncExternalStore(messaging.subscribe, read, read)
}

/** The same on a page that has no connection, or none yet: then `none`, which has to be the same object each time. */
export function useLiveOr<Part>(none: Part, select: (state: LiveState) => Part): Part {
  const messaging = useContext(MessagingContext)
  const read = () => (messaging === null ? none : select(messaging.state))
  return useSyncExternalStore(messaging?.subscribe ?? toNothing, read, () => none)
}

const toNothing = () => () => {}

/** Whether somebody can see the page right now: only then what is shown counts as read. */
export function useIsWatched(): boolean {
  return useSyncExternalStore(
    (listener) => {
      const events = ['focus', 'blur'] as const
      for (const event of events) window.addEventListener(event, listener)
      document.addEventListener('visibilitychange', listener)
      return () => {
        for (const event of events) window.removeEventListener(event, listener)
        document.removeEventListener('visibilitychange', listener)
      }
    },
    () => document.visibilityState === 'visible' && document.hasFocus(),
    () => false,
  )
}
