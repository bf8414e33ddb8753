'use client'
import { type RefObject, useEffect } from 'react'
import { guardMs } from '../card/guarded-button.tsx'

/** Below 1, because of rounding to device pixels. */
const wholeRatio = 0.995

export type OnScreenListener = (content: string, isOnScreen: boolean) => void

/** Reports when the whole element has been in view with the same content for `guardMs`, and when that ends. */
export function useOnScreen(
  element: RefObject<Element | null>,
  content: string | null,
  report: OnScreenListener,
): void {
  useEffect(() => {
    if (element.current === null || content === null) return
    let timer: ReturnType<typeof setTimeout> | undefined
    const leave = () => {
      clearTimeout(timer)
      report(content, false)
    }
    const observer = new IntersectionObserver(
      (changes) => {
        leave()
        if ((changes.at(-1)?.intersectionRatio ?? 0) >= wholeRatio)
          timer = setTimeout(report, guardMs, content, true)
      },
      { threshold: wholeRatio },
    )
    observer.observe(element.current)
    return () => {
      observer.disconnect()
      leave()
    }
  }, [element, content, report])
}
