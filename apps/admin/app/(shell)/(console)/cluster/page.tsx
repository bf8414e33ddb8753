import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { ClusterPage } from '../../../../features/cluster/cluster-page.tsx'

export const metadata: Metadata = { title: t`Cluster` }

export default function Page() {
  return <ClusterPage />
}
