'use client'
import { useEffect, useRef } from 'react'

/**
 * Gives an element the visible part of the window as `--hf-viewport-top` and `--hf-viewport-height`. Safari ignores
 * `interactive-widget`: its keyboard covers the page and scrolls the header away.
 */
export function useVisualViewport() {
  const element = useRef<HTMLElement>(null)
  useEffect(() => {
    const viewport = window.visualViewport
    if (viewport === null) return
    const follow = () => {
      // Pinch zoom also shrinks the visual viewport, and must not change the layout.
      const isCovered = viewport.scale <= 1.01 && viewport.height < document.documentElement.clientHeight - 1
      element.current?.style.setProperty('--hf-viewport-height', isCovered ? `${viewport.height}px` : null)
      element.current?.style.setProperty('--hf-viewport-top', isCovered ? `${viewport.offsetTop}px` : null)
    }
    const listening = new AbortController()
    for (const event of ['resize', 'scroll'])
      viewport.addEventListener(event, follow, { signal: listening.signal })
    return () => listening.abort()
  }, [])
  return element
}
