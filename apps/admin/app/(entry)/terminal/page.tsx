import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { TerminalPage } from '../../../features/session/terminal-page.tsx'

export const metadata: Metadata = { title: t`Passkey for a terminal` }

export default function Page() {
  return <TerminalPage />
}
