'use client'

import type { edgeCost } from '@holdfast/api/contract/edges'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import type * as z from 'zod'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatBytes } from '../../../lib/format.ts'

/** What the line has to carry for an edge node, as far as the last week tells. */
export function ScopeCost({ scope }: { scope: z.input<typeof edgeCost> }) {
  const cost = useQuery(trpc.edges.cost.queryOptions(scope, { placeholderData: (before) => before }))
  if (cost.error !== null) return <FailureAlert error={cost.error} onRetry={() => void cost.refetch()} />
  if (cost.data === undefined) return null
  const initial = formatBytes(cost.data.firstBytes)
  const daily = formatBytes(cost.data.dayBytes)
  return (
    <Content component="p">
      <Trans>
        Estimated link traffic: {initial} for the initial replication, then {daily} per day, based on the last
        7 days. Files add to this when someone opens them.
      </Trans>
    </Content>
  )
}
