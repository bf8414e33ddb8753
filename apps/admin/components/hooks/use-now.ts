'use client'

import { useSyncExternalStore } from 'react'
import { createStore } from 'zustand'
import { nodeNow } from '../../lib/clock.ts'

/** One ticker for every age on the page, so that a long table does not keep hundreds of timers. */
const tickMs = 1000
const now = createStore(() => 0)
const tick = () => now.setState(nodeNow())
let timer: ReturnType<typeof setInterval> | undefined
let readers = 0

function subscribe(listener: () => void): () => void {
  if (readers++ === 0) {
    tick()
    timer = setInterval(tick, tickMs)
  }
  const unsubscribe = now.subscribe(listener)
  return () => {
    unsubscribe()
    if (--readers === 0) clearInterval(timer)
  }
}

/** The time by the node's clock in milliseconds since 1970, renewed once a second. */
export function useNow(): number {
  return useSyncExternalStore(
    subscribe,
    () => (readers === 0 ? Math.floor(nodeNow() / tickMs) * tickMs : now.getState()),
    () => 0,
  )
}
