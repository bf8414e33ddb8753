import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { BackupsPage } from '../../../../features/operations/backups/backups-page.tsx'

export const metadata: Metadata = { title: t`Backups` }

export default function Page() {
  return <BackupsPage />
}
