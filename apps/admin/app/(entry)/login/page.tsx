import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { Suspense } from 'react'
import { LoginPage } from '../../../features/identity/sign-in/login-page.tsx'

export const metadata: Metadata = { title: t`Sign in` }

export default function Page() {
  return (
    <Suspense>
      <LoginPage />
    </Suspense>
  )
}
