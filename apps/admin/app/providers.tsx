'use client'

import { QueryClientProvider } from '@tanstack/react-query'
import { type ReactNode, useEffect } from 'react'
import { ToastProvider } from '../components/notice/toasts.tsx'
import { TranslationProvider } from '../components/trans.tsx'
import { queryClient } from '../lib/api.ts'
import { keepFocus } from '../lib/keep-focus.ts'
import { cycleRegions } from '../lib/regions.ts'
import { followTheme } from '../lib/theme.ts'
import { followSession } from '../live/offline/offline-session.ts'
import { LanguageBoundary } from './language-boundary.tsx'

/** What every page stands in, signed in or not. */
export function Providers({ children }: { children: ReactNode }) {
  useEffect(followTheme, [])
  useEffect(followSession, [])
  // In this order, so that keepFocus sees F6 before the focus moves.
  useEffect(keepFocus, [])
  useEffect(cycleRegions, [])
  return (
    <TranslationProvider>
      <QueryClientProvider client={queryClient}>
        <LanguageBoundary>
          <ToastProvider>{children}</ToastProvider>
        </LanguageBoundary>
      </QueryClientProvider>
    </TranslationProvider>
  )
}
