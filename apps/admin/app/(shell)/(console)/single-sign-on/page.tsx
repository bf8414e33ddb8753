import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { SingleSignOnPage } from '../../../../features/identity/single-sign-on/single-sign-on-page.tsx'

export const metadata: Metadata = { title: t`Single sign-on` }

export default function Page() {
  return <SingleSignOnPage />
}
