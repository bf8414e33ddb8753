import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { ShareApprovalPage } from '../../../features/devices/browser/share-approval-page.tsx'

export const metadata: Metadata = { title: t`This browser as a device` }

export default function Page() {
  return <ShareApprovalPage />
}
