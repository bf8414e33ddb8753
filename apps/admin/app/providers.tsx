'use client'

import { QueryClientProvider } from '@tanstack/react-query'
import { type ReactNode, useEffect } from 'react'
import { ToastProvider } from '../components/toasts.tsx'
import { TranslationProvider } from '../components/trans.tsx'
import { useIsDark } from '../components/use-is-dark.ts'
import { followSession } from '../features/messages/offline/offline-session.ts'
import { queryClient } from '../lib/api.ts'
import { LanguageBoundary } from './language-boundary.tsx'

/** What every page stands in, signed in or not. */
export function Providers({ children }: { children: ReactNode }) {
  // A subscriber keeps the theme applied, also on pages without the theme buttons.
  useIsDark()
  useEffect(followSession, [])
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
