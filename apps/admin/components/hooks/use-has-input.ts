import { useSyncExternalStore } from 'react'

const events = ['pointerdown', 'keydown', 'wheel'] as const
let hasInput = false

function subscribe(listener: () => void): () => void {
  const onInput = () => {
    hasInput = true
    listener()
  }
  for (const event of events) window.addEventListener(event, onInput, { passive: true, once: true })
  return () => {
    for (const event of events) window.removeEventListener(event, onInput)
  }
}

/** The browser also knows of input before the first subscription, except in Firefox before 120. */
const read = (): boolean => hasInput || navigator.userActivation?.hasBeenActive === true

/** False in a page that opened with nobody present, such as a tab that was restored after a reboot. */
export const useHasInput = (): boolean => useSyncExternalStore(subscribe, read, () => false)
