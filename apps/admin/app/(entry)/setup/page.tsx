import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { SetupPage } from '../../../features/operations/setup/setup-page.tsx'

export const metadata: Metadata = { title: t`Set-up` }

export default function Page() {
  return <SetupPage />
}
