'use client'

import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { usePathname } from 'next/navigation'
import { useSyncExternalStore } from 'react'
import { otherNodes, pageAt, subscribeOtherNodes } from '../lib/other-nodes.ts'

const none: ReturnType<typeof otherNodes> = []

const texts = {
  away: t`To continue, sign in at another node:`,
  'cut-off': t`This node cannot reach the following nodes. If you can reach one, sign in there:`,
} as const

/**
 * The way to the other nodes. Each has its own sessions, so people sign in there again.
 * @param reason `away`: this node does not answer, so a node that it heard lately can help. `cut-off`: it can change
 * nothing, and neither can a node that it hears; one that it does not hear may be off, or on the side that goes on.
 */
export function OtherNodesLinks({ reason }: { reason: keyof typeof texts }) {
  const all = useSyncExternalStore(subscribeOtherNodes, otherNodes, () => none)
  const nodes = all.filter(({ isHeard = true }) => isHeard === (reason === 'away'))
  const pathname = usePathname()
  if (nodes.length === 0) return null
  return (
    <span>
      {texts[reason]}{' '}
      {nodes.map((node, i) => (
        <span key={node.url}>
          {i > 0 && ', '}
          <Button
            variant="link"
            isInline
            component="a"
            href={pageAt(node, { pathname, search: window.location.search })}
          >
            {node.name}
          </Button>
        </span>
      ))}
    </span>
  )
}
