import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { CallbackPage } from '../../../features/identity/sign-in/provider/callback-page.tsx'

export const metadata: Metadata = { title: t`Single sign-on` }

export default function Page() {
  return <CallbackPage />
}
