import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { AlertsPage } from '../../../../features/operations/alerts/alerts-page.tsx'

export const metadata: Metadata = { title: t`System health` }

export default function Page() {
  return <AlertsPage />
}
