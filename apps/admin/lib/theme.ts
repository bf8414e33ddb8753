/** Dark, light, or what the operating system prefers; kept in this browser. */

import { create } from 'zustand'
import { browserItems, readItemScript } from './storage/items.ts'

export const themes = ['system', 'light', 'dark'] as const
export type Theme = (typeof themes)[number]

const storageKey = 'holdfast-theme'
const darkClass = 'pf-v6-theme-dark'
const darkQuery = '(prefers-color-scheme: dark)'

/**
 * Runs in the head before the first paint, so that a dark page never flashes white. It is the same text on every page:
 * the daemon puts its hash into the content security policy.
 */
export const themeScript = `try{var t=${readItemScript(storageKey)}}catch(e){}if(t==='dark'||(t!=='light'&&matchMedia('${darkQuery}').matches))document.documentElement.classList.add('${darkClass}')`

/** `isDark`: the page is painted dark now, which a canvas cannot learn from a style sheet. */
export const useTheme = create<{ chosen: Theme; isDark: boolean }>(() => ({
  chosen: 'system',
  isDark: false,
}))
let unstored: Theme = 'system'

function paint(): void {
  const stored = browserItems.read(storageKey)
  const chosen = stored === 'dark' || stored === 'light' ? stored : unstored
  const isDark = chosen === 'dark' || (chosen === 'system' && matchMedia(darkQuery).matches)
  document.documentElement.classList.toggle(darkClass, isDark)
  useTheme.setState({ chosen, isDark })
}

export function setTheme(theme: Theme): void {
  unstored = theme
  browserItems.write(storageKey, theme === 'system' ? null : theme)
  paint()
}

/** Follows a choice in another tab, and the operating system's; returns the function that stops it. */
export function followTheme(): () => void {
  const system = matchMedia(darkQuery)
  system.addEventListener('change', paint)
  window.addEventListener('storage', paint)
  paint()
  return () => {
    system.removeEventListener('change', paint)
    window.removeEventListener('storage', paint)
  }
}
