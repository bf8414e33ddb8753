'use client'
import { useSyncExternalStore } from 'react'

function mediaStore(query: string) {
  let cached: MediaQueryList | undefined
  const list = () => (cached ??= matchMedia(query))
  const subscribe = (listener: () => void) => {
    list().addEventListener('change', listener)
    return () => list().removeEventListener('change', listener)
  }
  return [subscribe, () => list().matches, () => false] as const
}

/** The width of the phone layout. The style sheets use the same width. */
export const phoneQuery = '(max-width: 48rem)'

const phone = mediaStore(phoneQuery)
const touch = mediaStore('(pointer: coarse)')

export const useIsPhone = () => useSyncExternalStore(...phone)

/** Whether the primary pointer is a finger, which implies an on-screen keyboard. */
export const useIsTouch = () => useSyncExternalStore(...touch)
