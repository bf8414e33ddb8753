'use client'

/** Dialogs and panels that cover the page. An urgent message below one has not been seen. */
import { useEffect, useEffectEvent } from 'react'
import { create } from 'zustand'

/** Oldest first. */
const useOverlays = create<readonly { close: () => void; isClosable: boolean }[]>(() => [])

export const subscribeOverlays = useOverlays.subscribe

/** Registers an overlay while it is open. Without `onClose`, the back gesture ignores it. */
export function useOverlay(isOpen: boolean, onClose?: () => void): void {
  const close = useEffectEvent(() => onClose?.())
  const isClosable = onClose !== undefined
  useEffect(() => {
    if (!isOpen) return
    const overlay = { close: () => close(), isClosable }
    useOverlays.setState((all) => [...all, overlay], true)
    return () => useOverlays.setState((all) => all.filter((each) => each !== overlay), true)
  }, [isOpen, isClosable])
}

export const useHasOverlay = (): boolean => useOverlays((all) => all.length > 0)

const closable = () => useOverlays.getState().filter(({ isClosable }) => isClosable)

export const closableOverlayCount = (): number => closable().length

/** Closes all overlays except the `keep` oldest. */
export function closeOverlays(keep = 0): void {
  for (const { close } of closable().slice(keep)) close()
}
