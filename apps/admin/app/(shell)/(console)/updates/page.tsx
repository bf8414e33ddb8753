import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { UpdatesPage } from '../../../../features/operations/updates/updates-page.tsx'

export const metadata: Metadata = { title: t`Updates` }

export default function Page() {
  return <UpdatesPage />
}
