import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { Suspense } from 'react'
import { TrustPage } from '../../../features/network/trust/trust-page.tsx'

export const metadata: Metadata = { title: t`Trust this facility` }

export default function Page() {
  return (
    <Suspense>
      <TrustPage />
    </Suspense>
  )
}
