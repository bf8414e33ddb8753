import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { ChannelsPage } from '../../../../features/messaging/channels/channels-page.tsx'

export const metadata: Metadata = { title: t`Channels` }

export default function Page() {
  return <ChannelsPage />
}
