'use client'

import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { useNodeName } from '../../../session/use-node-name.ts'
import { FacilityPage } from './facility/facility-page.tsx'
import { NodePage } from './node-page.tsx'

/** The tabs with content that only a core node has. */
const coreTabs = new Set(['discovery', 'time'])

/**
 * The node that the address names, or all nodes. A `tab` without an `id` refers to the node that serves the page, or for one of
 * `coreTabs` to the core node that answers its calls.
 */
export function NodesPage() {
  const query = usePageQuery()
  const ownName = useNodeName()
  const wantsCore = !query.has('id') && coreTabs.has(query.get('tab') ?? '')
  const cluster = useQuery(trpc.cluster.status.queryOptions(undefined, { enabled: wantsCore }))
  const defaultName = wantsCore ? cluster.data?.members.find(({ self }) => self)?.name : ownName
  const name = query.get('id') ?? (query.has('tab') ? defaultName : undefined)
  return name === undefined ? <FacilityPage /> : <NodePage key={name} name={name} />
}
