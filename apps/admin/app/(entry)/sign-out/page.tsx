import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { SignOutPage } from '../../../features/identity/sign-out/sign-out-page.tsx'

export const metadata: Metadata = { title: t`Sign out` }

export default function Page() {
  return <SignOutPage />
}
