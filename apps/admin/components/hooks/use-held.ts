'use client'
import { type RefObject, useEffect, useEffectEvent, useState } from 'react'

/** The value is released when the pointer has rested for this long, so that a parked mouse holds nothing. */
const restMs = 2_000
const maxHoldMs = 10_000

/** While the pointer moves over a list: `value` as it was when the movement began. Otherwise null. */
export function useHeld<Value extends object>(
  list: RefObject<HTMLElement | null>,
  value: Value,
): Value | null {
  const [held, setHeld] = useState<Value | null>(null)
  const hold = useEffectEvent(() => setHeld(value))
  useEffect(() => {
    const element = list.current
    let heldAt: number | null = null
    let timer: ReturnType<typeof setTimeout> | undefined
    const release = () => {
      clearTimeout(timer)
      heldAt = null
      setHeld(null)
    }
    const onMove = () => {
      if (heldAt === null) hold()
      heldAt ??= performance.now()
      clearTimeout(timer)
      timer = setTimeout(release, Math.min(restMs, heldAt + maxHoldMs - performance.now()))
    }
    // A finger leaves at the end of each tap.
    const onLeave = ({ pointerType }: PointerEvent) => pointerType === 'touch' || release()
    const listening = new AbortController()
    const { signal } = listening
    element?.addEventListener('pointermove', onMove, { signal })
    element?.addEventListener('pointerdown', onMove, { signal })
    element?.addEventListener('pointerleave', onLeave, { signal })
    return () => {
      listening.abort()
      clearTimeout(timer)
    }
  }, [list])
  return held
}
