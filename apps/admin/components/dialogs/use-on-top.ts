'use client'

import { useEffect, useRef } from 'react'

/**
 * For what stands in a dialog above another one. PatternFly hides everything beside an open dialog from screen readers each time
 * that dialog is drawn again, also the one above it.
 */
export function useOnTop() {
  const inside = useRef<HTMLDivElement>(null)
  useEffect(() => {
    const own = inside.current?.closest('body > *')
    if (!own) return
    const show = () => own.removeAttribute('aria-hidden')
    show()
    const observer = new MutationObserver(show)
    observer.observe(own, { attributeFilter: ['aria-hidden'] })
    return () => observer.disconnect()
  }, [])
  return inside
}
