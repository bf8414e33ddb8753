import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { ConfirmNetworkPage } from '../../../features/operations/machine/confirm-network-page.tsx'

export const metadata: Metadata = { title: t`Confirm the network change` }

export default function Page() {
  return <ConfirmNetworkPage />
}
