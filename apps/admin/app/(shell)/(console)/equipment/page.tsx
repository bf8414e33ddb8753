import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { EquipmentPage } from '../../../../features/alarms/equipment/equipment-page.tsx'

export const metadata: Metadata = { title: t`Equipment` }

export default function Page() {
  return <EquipmentPage />
}
