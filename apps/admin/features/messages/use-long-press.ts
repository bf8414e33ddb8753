'use client'
import { type PointerEvent, useRef } from 'react'

const holdMs = 400

/** Handlers that focus an element when a finger rests on it, as a tap does. Scrolling cancels the press. */
export function useLongPressFocus() {
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined)
  const cancel = () => clearTimeout(timer.current)
  return {
    onPointerDown: ({ pointerType, currentTarget }: PointerEvent<HTMLElement>) => {
      cancel()
      if (pointerType === 'mouse' || currentTarget.contains(document.activeElement)) return
      timer.current = setTimeout(() => currentTarget.focus({ preventScroll: true }), holdMs)
    },
    onPointerUp: cancel,
    onPointerCancel: cancel,
  }
}
