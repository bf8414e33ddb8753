'use client'

import type { ClusterView } from '@holdfast/api/contract/cluster'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useQuery } from '@tanstack/react-query'
import { usePathname } from 'next/navigation'
import { lazy, useEffect } from 'react'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { OtherNodesLinks } from '../../../components/failures/other-nodes-links.tsx'
import { Notice, NoticeLink } from '../../../components/notice/notice.tsx'
import { liveQueries, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { useReachability } from '../../../lib/connection/reachability.ts'
import { useReadOnlyReason } from '../../../lib/connection/read-only.ts'
import { paths } from '../../../lib/paths.ts'
import { useNodeText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'

const CopyDecision = lazy(async () => ({ default: (await import('./copy-decision.tsx')).CopyDecision }))

/** The node announces that it is read-only, so the banner polls only from then on, or without a connection. */
const refreshMs = 5_000

/** Says on every page that the cluster accepts nothing new, why, and that what there is can be read. */
export function QuorumBanner() {
  const may = useAllowed()
  const pathname = usePathname()
  const mayAsk = may('cluster.status')
  const status = useQuery(
    trpc.cluster.status.queryOptions(undefined, {
      enabled: mayAsk,
      ...polling<ClusterView>((data) => (data?.writable === false || !liveQueries.isLive) && refreshMs),
    }),
  )
  const { refetch } = status
  useEffect(() => (mayAsk ? useReadOnlyReason.subscribe(() => void refetch()) : undefined), [mayAsk, refetch])
  const { reachable } = useReachability()
  const heard = useReadOnlyReason()
  // Where the node can be asked its answer decides; a notice may be older. At a site that is cut off it cannot.
  const reason = useNodeText(
    status.data === undefined || status.isError
      ? heard
      : status.data.writable
        ? null
        : (textOf(status.data, 'reason') ?? t`Too few nodes are available for a quorum.`),
  )
  const isThere = pathname.replace(/\/$/, '') === paths.nodes()
  // While the node is silent its last answer is old, and the connection notice names the other nodes already.
  if (!reachable || reason === null) return null
  return (
    <Notice
      kind="readOnly"
      summary={t`Read-only`}
      actions={
        <>
          {may('copies.keep') && (
            <OnDemand>
              <CopyDecision />
            </OnDemand>
          )}
          {mayAsk && !isThere && (
            <NoticeLink href={paths.nodes()}>
              <Trans>View nodes</Trans>
            </NoticeLink>
          )}
        </>
      }
    >
      <Trans>
        <strong>Read-only:</strong> {reason}
      </Trans>{' '}
      <OtherNodesLinks reason="cut-off" />
    </Notice>
  )
}
