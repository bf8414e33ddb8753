import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { MessagesPage } from '../../../../shell/chat/messages-page.tsx'

export const metadata: Metadata = { title: t`Messages` }

export default function Page() {
  return <MessagesPage />
}
