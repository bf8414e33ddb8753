'use client'
import { type ComponentProps, useEffect, useState } from 'react'

/** Longer than a double click, and than the time between aiming at a control and touching it. */
export const guardMs = 800

/** Ignores the pointer just after it appears or its `position` changes, because that click was meant for something else. */
export function GuardedButton({
  position = 0,
  onClick,
  ...props
}: ComponentProps<'button'> & { position?: number | undefined }) {
  const [settledAt, setSettledAt] = useState<number | null>(null)
  useEffect(() => {
    const timer = setTimeout(setSettledAt, guardMs, position)
    return () => clearTimeout(timer)
  }, [position])
  const isPaused = settledAt !== position
  return (
    <button
      {...props}
      type="button"
      data-guarded
      aria-disabled={isPaused}
      // A key press has no click count. It is deliberate, because a new button does not have the focus.
      onClick={(event) => (!isPaused || event.detail === 0) && onClick?.(event)}
    />
  )
}
