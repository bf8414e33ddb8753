'use client'

import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { trpc } from '../../lib/api.ts'
import { linkSession } from '../../lib/auth/linked-sessions.ts'
import { paths } from '../../lib/paths.ts'

interface DirectOnlyProps {
  node: string
  /** The tab that the link opens at the node's own address. */
  tab: string
  /** Shown on the page of another cluster member, in place of the children. */
  title: string
  children: ReactNode
}

/**
 * Guards content whose procedures take no node and therefore act on the core node that answers. On the page of another member, it
 * links to that member's own address. On the page of an edge node, it shows nothing.
 */
export function DirectOnly({ node, tab, title, children }: DirectOnlyProps) {
  const cluster = useQuery(trpc.cluster.status.queryOptions()).data
  const member = cluster?.members.find(({ nodeId, name }) => name === node || nodeId === node)
  if (member === undefined) return null
  if (member.self) return children
  return (
    <Alert variant="info" isInline component="h2" title={title}>
      {member.url !== null && !cluster?.isLoadBalanced && (
        <a href={linkSession(member.url + paths.nodes(node, tab))} target="_blank" rel="noreferrer">
          {t`Open ${node} in a new tab`}
        </a>
      )}
    </Alert>
  )
}
