/** Loads the parts of the catalogue that the chat's first paint does not need. */

import { createStore } from 'zustand'
import { addConsoleMessages, language } from '../i18n.ts'

const requested = new Set<string>()
/** Counts the parts that have arrived. */
export const loadedParts = createStore(() => 0)

/** A failed load is repeated at the next call. */
export function loadPart(part: 'console' | 'node'): void {
  const src = language === 'en' ? undefined : globalThis.holdfastLanguages?.index[language][part]
  if (src === undefined || requested.has(part) || globalThis.holdfastParts?.[part]) return
  requested.add(part)
  const script = Object.assign(document.createElement('script'), { src })
  script.onload = () => {
    addConsoleMessages()
    loadedParts.setState((count) => count + 1)
  }
  script.onerror = () => {
    requested.delete(part)
    script.remove()
  }
  document.head.append(script)
}

const idleMs = 3000

/** Loads the parts that every session needs at the user's first input, or when the start is over. */
export function preloadParts(): () => void {
  const stopped = new AbortController()
  const load = () => {
    loadPart('node')
    loadPart('console')
  }
  const timer = setTimeout(load, idleMs)
  for (const event of ['pointerdown', 'pointermove', 'keydown', 'input'])
    window.addEventListener(event, load, { once: true, capture: true, signal: stopped.signal })
  return () => {
    clearTimeout(timer)
    stopped.abort()
  }
}
