'use client'

import { QueryClientProvider } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { ToastProvider } from '../components/toasts.tsx'
import { TranslationProvider } from '../components/trans.tsx'
import { useIsDark } from '../components/use-is-dark.ts'
import { queryClient } from '../lib/api.ts'

/** What every page stands in, signed in or not. */
export function Providers({ children }: { children: ReactNode }) {
  // A subscriber keeps the theme applied, also on pages without the theme buttons.
  useIsDark()
  return (
    <TranslationProvider>
      <QueryClientProvider client={queryClient}>
        <ToastProvider>{children}</ToastProvider>
      </QueryClientProvider>
    </TranslationProvider>
  )
}
