import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { PresenceDuty } from '../../../../features/alarms/duty/presence-duty.tsx'
import { PresencePage } from '../../../../features/devices/presence/presence-page.tsx'

export const metadata: Metadata = { title: t`Presence` }

export default function Page() {
  return <PresencePage duty={<PresenceDuty />} />
}
