import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { PeoplePage } from '../../../../features/identity/people/people-page.tsx'

export const metadata: Metadata = { title: t`People & groups` }

export default function Page() {
  return <PeoplePage />
}
