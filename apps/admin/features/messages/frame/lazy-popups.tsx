'use client'
import { type ReactNode, useEffect, useState } from 'react'
import { useToasts } from '../../../components/toasts.tsx'
import { failureOf } from '../../../lib/errors.ts'

type Contents = typeof import('./popup-contents.ts')

let loaded: Contents | undefined
const load = async () => (loaded ??= await import('./popup-contents.ts'))

/** Loads the popups' code at the first input, so that they open at once and survive a later outage. */
export function usePreloadedPopups(): void {
  useEffect(() => {
    const listening = new AbortController()
    for (const name of ['pointermove', 'pointerdown', 'keydown'])
      window.addEventListener(name, () => load().catch(() => {}), { once: true, signal: listening.signal })
    return () => listening.abort()
  }, [])
}

/** Renders a popup's content. `lazy` would suspend even after the preload, and never retry. */
export function LazyPopup({ children }: { children: (contents: Contents) => ReactNode }) {
  const toasts = useToasts()
  const [contents, setContents] = useState(loaded)
  useEffect(() => void load().then(setContents, (error) => toasts.failure(failureOf(error))), [toasts])
  return contents && children(contents)
}
