'use client'

import { useSyncExternalStore } from 'react'
import { isDark, subscribeTheme } from '../../lib/theme.ts'

/** Whether the page is painted dark right now; for what is drawn on a canvas, which no style sheet reaches. */
export function useIsDark(): boolean {
  return useSyncExternalStore(subscribeTheme, isDark, () => false)
}
