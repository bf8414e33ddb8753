'use client'
import { type PointerEvent, type SyntheticEvent, useRef } from 'react'
import { flushSync } from 'react-dom'

const holdMs = 400
const slopPx = 10

interface Press {
  x: number
  y: number
  timer: ReturnType<typeof setTimeout>
  hasFired: boolean
}

/** Properties for a message: a resting finger focuses it and opens its actions. Links keep the browser's own menu. */
export function useLongPressFocus() {
  const press = useRef<Press | null>(null)
  const cancel = () => {
    clearTimeout(press.current?.timer)
    if (!press.current?.hasFired) press.current = null
  }
  const fire = (message: HTMLElement) => {
    if (press.current === null || press.current.hasFired) return
    press.current.hasFired = true
    // Only the focused message renders its tools.
    flushSync(() => message.focus({ preventScroll: true }))
    message.querySelector<HTMLElement>('[data-message-actions]')?.click()
  }
  return {
    'data-long-press': true,
    onPointerDown: ({ pointerType, currentTarget, target, clientX, clientY }: PointerEvent<HTMLElement>) => {
      cancel()
      press.current = null
      // Events of a sheet arrive through React's portal.
      if (pointerType === 'mouse' || !(target instanceof Element) || !currentTarget.contains(target)) return
      if (target.closest('a, input, video, audio, [popover]')) return
      press.current = {
        x: clientX,
        y: clientY,
        timer: setTimeout(() => fire(currentTarget), holdMs),
        hasFired: false,
      }
    },
    onPointerMove: ({ clientX, clientY }: PointerEvent) => {
      if (press.current && Math.hypot(clientX - press.current.x, clientY - press.current.y) > slopPx) cancel()
    },
    onPointerUp: cancel,
    onPointerCancel: cancel,
    // Android's own long-press delay may be shorter.
    onContextMenu: (event: SyntheticEvent<HTMLElement>) => {
      if (press.current === null) return
      event.preventDefault()
      fire(event.currentTarget)
    },
    // Lifting the finger would click the item that has appeared below it.
    onTouchEnd: (event: SyntheticEvent) => {
      if (press.current?.hasFired && event.cancelable) event.preventDefault()
    },
  }
}
