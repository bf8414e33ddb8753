'use client'
import { useSyncExternalStore } from 'react'

/** Makes a hook that says whether a media query matches. */
export function mediaHook(query: string): () => boolean {
  let cached: MediaQueryList | undefined
  const list = () => (cached ??= matchMedia(query))
  const subscribe = (listener: () => void) => {
    list().addEventListener('change', listener)
    return () => list().removeEventListener('change', listener)
  }
  const matches = () => list().matches
  return () => useSyncExternalStore(subscribe, matches, () => false)
}

/** The width of the phone layout. The style sheets use the same width. */
export const phoneQuery = '(max-width: 48rem)'

export const useIsPhone = mediaHook(phoneQuery)

/** Whether the primary pointer is a finger, which implies an on-screen keyboard. */
export const useIsTouch = mediaHook('(pointer: coarse)')

/** Below PatternFly's small breakpoint, a page of the console has one column. */
export const useNarrow = mediaHook('(max-width: 576px)')
