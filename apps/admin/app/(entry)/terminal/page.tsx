import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { Suspense } from 'react'
import { TerminalPage } from '../../../features/identity/sign-in/terminal-page.tsx'

export const metadata: Metadata = { title: t`Terminal sign-in` }

export default function Page() {
  return (
    <Suspense>
      <TerminalPage />
    </Suspense>
  )
}
