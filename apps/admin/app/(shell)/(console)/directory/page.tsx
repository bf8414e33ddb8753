import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { DirectoryPage } from '../../../../features/identity/directory/directory-page.tsx'

export const metadata: Metadata = { title: t`Directory` }

export default function Page() {
  return <DirectoryPage />
}
