'use client'

import { t } from '@lingui/core/macro'
import { usePathname } from 'next/navigation'
import { linkSession } from '../../lib/auth/linked-sessions.ts'
import { otherNodes, pageAt, useSentNodes } from '../../lib/connection/other-nodes.ts'

const texts = {
  away: t`To continue, sign in at another node:`,
  'cut-off': t`This node cannot reach the following nodes. If you can reach one, sign in there:`,
} as const

/**
 * Links to sign in at the other nodes. They open a new tab, so that a link to a dead node cannot end this page's alarms.
 * @param reason `away`: this node cannot be used, and any other may work. `cut-off`: it is read-only, and so are the nodes
 * that it hears; one that it does not hear may have a quorum.
 */
export function OtherNodesLinks({ reason }: { reason: keyof typeof texts }) {
  const all = useSentNodes() ?? otherNodes()
  const nodes = all.filter(
    ({ url, isHeard = true }) => url !== window.location.origin && (reason === 'away' || !isHeard),
  )
  const pathname = usePathname()
  if (nodes.length === 0) return null
  return (
    <span>
      {texts[reason]}{' '}
      {nodes.map((node, i) => (
        <span key={node.url}>
          {i > 0 && ', '}
          <a
            target="_blank"
            rel="noopener"
            href={linkSession(pageAt(node, { pathname, search: window.location.search }))}
          >
            {node.name}
          </a>
        </span>
      ))}
    </span>
  )
}
