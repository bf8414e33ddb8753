'use client'

/** Dialogs and panels that cover the page. An urgent message below one has not been seen. */
import { useEffect, useEffectEvent, useSyncExternalStore } from 'react'

const closers = new Set<() => void>()
const listeners = new Set<() => void>()

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

/** Registers an overlay while it is open. */
export function useOverlay(isOpen: boolean, onClose: () => void): void {
  const close = useEffectEvent(onClose)
  useEffect(() => {
    if (!isOpen) return
    const closer = () => close()
    closers.add(closer)
    for (const listener of listeners) listener()
    return () => {
      closers.delete(closer)
      for (const listener of listeners) listener()
    }
  }, [isOpen])
}

export const useHasOverlay = (): boolean =>
  useSyncExternalStore(
    subscribe,
    () => closers.size > 0,
    () => false,
  )

export function closeOverlays(): void {
  for (const close of [...closers]) close()
}
