import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { SettingsPage } from '../../../../features/settings/settings-page.tsx'

export const metadata: Metadata = { title: t`Settings` }

export default function Page() {
  return <SettingsPage />
}
