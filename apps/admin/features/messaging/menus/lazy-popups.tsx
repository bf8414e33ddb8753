'use client'
import { type ReactNode, useEffect, useState } from 'react'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { failureOf } from '../../../lib/errors.ts'

async function importContents() {
  const [account, list, channel, message, sheet, emoji] = await Promise.all([
    import('./account-menu.tsx'),
    import('./list-menu.tsx'),
    import('./channel-menu.tsx'),
    import('./message-menu.tsx'),
    import('./message-sheet.tsx'),
    import('../../../live/emoji/emoji-picker.tsx'),
  ])
  return { ...account, ...list, ...channel, ...message, ...sheet, ...emoji }
}

type Contents = Awaited<ReturnType<typeof importContents>>

let loaded: Contents | undefined
export const loadPopups = async () => (loaded ??= await importContents())

/** Loads the popups' code at the first input, so that they open at once and survive a later outage. */
export function usePreloadedPopups(): void {
  useEffect(() => {
    const listening = new AbortController()
    for (const name of ['pointermove', 'pointerdown', 'keydown'])
      window.addEventListener(name, () => loadPopups().catch(() => {}), {
        once: true,
        signal: listening.signal,
      })
    return () => listening.abort()
  }, [])
}

/** Renders a popup's content. `lazy` would suspend even after the preload, and never retry. */
export function LazyPopup({ children }: { children: (contents: Contents) => ReactNode }) {
  const toasts = useToasts()
  const [contents, setContents] = useState(loaded)
  useEffect(() => void loadPopups().then(setContents, (error) => toasts.failure(failureOf(error))), [toasts])
  return contents && children(contents)
}
