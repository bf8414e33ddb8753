'use client'
import { t } from '@lingui/core/macro'
import { Banner } from '@patternfly/react-core'
import { useFailoverNode } from '../../lib/failover/use-node-url.ts'

/** The console's subscriptions and its other pages come only from the page's own node. */
export function FailoverBanner() {
  if (useFailoverNode() === null) return null
  return (
    <Banner status="warning" role="status">
      <span className="hf-banner">
        <span>{t`This page has failed over to another node. Live charts are paused, and other pages open there in a new tab.`}</span>
      </span>
    </Banner>
  )
}
