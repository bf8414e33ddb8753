import { t } from '@lingui/core/macro'
import type { Metadata } from 'next'
import { NodesRedirect } from '../../../../features/cluster/nodes/nodes-redirect.tsx'

export const metadata: Metadata = { title: t`Nodes` }

export default function Page() {
  return <NodesRedirect />
}
