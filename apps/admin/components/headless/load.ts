'use client'
/** Ariakit is not part of the chat's first load. Components in the first load reach it only through this module. */
import { useEffect, useState } from 'react'

async function importHeadless() {
  const [floating, menu, options] = await Promise.all([
    import('./floating.tsx'),
    import('./menu-list.tsx'),
    import('./option-list.tsx'),
  ])
  return { ...floating, ...menu, ...options }
}

export type Headless = Awaited<ReturnType<typeof importHeadless>>

let loaded: Headless | undefined
export const loadHeadless = async (): Promise<Headless> => (loaded ??= await importHeadless())

const preload = () => void loadHeadless().catch(() => {})

/** Loads the library at the page's first input, so that it is there in time and survives a later outage. */
export function preloadHeadless(): void {
  if (loaded !== undefined) return
  for (const name of ['pointermove', 'pointerdown', 'keydown'])
    window.addEventListener(name, preload, { once: true })
}

/** Undefined while the library loads, and null if that failed. `lazy` would suspend even after the preload, and never retry. */
export function useHeadless(): Headless | null | undefined {
  const [headless, setHeadless] = useState<Headless | null | undefined>(loaded)
  useEffect(() => void loadHeadless().then(setHeadless, () => setHeadless(null)), [])
  return headless
}
