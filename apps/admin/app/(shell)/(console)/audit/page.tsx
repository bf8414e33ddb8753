import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { AuditPage } from '../../../../features/audit/log/audit-page.tsx'

export const metadata: Metadata = { title: t`Audit` }

export default function Page() {
  return <AuditPage />
}
