'use client'

import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { useNodeName } from '../../../session/use-node-name.ts'
import { FacilityPage } from './facility/facility-page.tsx'
import { NodePage } from './node-page.tsx'

/** The node that the address names, or all nodes. A `tab` without an `id` refers to the node that serves the page. */
export function NodesPage() {
  const query = usePageQuery()
  const ownName = useNodeName()
  const name = query.get('id') ?? (query.has('tab') ? ownName : undefined)
  return name === undefined ? <FacilityPage /> : <NodePage key={name} name={name} />
}
