import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { ImportPage } from '../../../../features/messaging/import/import-page.tsx'

export const metadata: Metadata = { title: t`Import` }

export default function Page() {
  return <ImportPage />
}
