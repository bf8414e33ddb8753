import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { StoredFilesPage } from '../../../../features/files/stored-files/stored-files-page.tsx'

export const metadata: Metadata = { title: t`Files` }

export default function Page() {
  return <StoredFilesPage />
}
