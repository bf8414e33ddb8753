import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { PagersCard } from '../../../../features/alarms/pagers/pagers-card.tsx'
import { AccountPage } from '../../../../features/identity/account/account-page.tsx'

export const metadata: Metadata = { title: t`My account` }

export default function Page() {
  return <AccountPage pagers={<PagersCard />} />
}
