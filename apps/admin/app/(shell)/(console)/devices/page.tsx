import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { DevicesPage } from '../../../../features/devices/registry/devices-page.tsx'

export const metadata: Metadata = { title: t`User devices` }

export default function Page() {
  return <DevicesPage />
}
