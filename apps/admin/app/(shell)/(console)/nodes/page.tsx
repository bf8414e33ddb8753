import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { NodesPage } from '../../../../features/cluster/nodes/nodes-page.tsx'

export const metadata: Metadata = { title: t`Nodes` }

export default function Page() {
  return <NodesPage />
}
