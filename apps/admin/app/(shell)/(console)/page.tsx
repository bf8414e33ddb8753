import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { OverviewPage } from '../../../features/operations/overview/overview-page.tsx'

export const metadata: Metadata = { title: t`Overview` }

export default function Page() {
  return <OverviewPage />
}
