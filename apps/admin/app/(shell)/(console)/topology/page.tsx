import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { TopologyPage } from '../../../../features/topology/topology-page.tsx'

export const metadata: Metadata = { title: t`Topology` }

export default function Page() {
  return <TopologyPage />
}
