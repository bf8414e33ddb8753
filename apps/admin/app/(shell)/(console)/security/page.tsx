import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { SecurityPage } from '../../../../features/operations/security/security-page.tsx'

export const metadata: Metadata = { title: t`Security` }

export default function Page() {
  return <SecurityPage />
}
