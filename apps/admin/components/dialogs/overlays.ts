'use client'

/** Dialogs and panels that cover the page. An urgent message below one has not been seen. */
import { useEffect, useEffectEvent, useSyncExternalStore } from 'react'

const overlays = new Set<{ close: () => void; isClosable: boolean }>()
const listeners = new Set<() => void>()

export function subscribeOverlays(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

/** Registers an overlay while it is open. Without `onClose`, the back gesture ignores it. */
export function useOverlay(isOpen: boolean, onClose?: () => void): void {
  const close = useEffectEvent(() => onClose?.())
  const isClosable = onClose !== undefined
  useEffect(() => {
    if (!isOpen) return
    const overlay = { close: () => close(), isClosable }
    overlays.add(overlay)
    for (const listener of listeners) listener()
    return () => {
      overlays.delete(overlay)
      for (const listener of listeners) listener()
    }
  }, [isOpen, isClosable])
}

export const useHasOverlay = (): boolean =>
  useSyncExternalStore(
    subscribeOverlays,
    () => overlays.size > 0,
    () => false,
  )

const closable = () => [...overlays].filter(({ isClosable }) => isClosable)

export const closableOverlayCount = (): number => closable().length

/** Closes all overlays except the `keep` oldest. */
export function closeOverlays(keep = 0): void {
  for (const { close } of closable().slice(keep)) close()
}
