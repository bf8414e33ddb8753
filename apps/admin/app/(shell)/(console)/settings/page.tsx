import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { SettingsPage } from '../../../../features/operations/settings/settings-page.tsx'

export const metadata: Metadata = { title: t`Settings` }

export default function Page() {
  return <SettingsPage />
}
