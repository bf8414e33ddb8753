'use client'
import { t } from '@lingui/core/macro'
import { Notice } from '../../components/notice/notice.tsx'
import { useFailoverNode } from '../../lib/failover/current-node.ts'

/** The console's subscriptions and its other pages come only from the page's own node. */
export function FailoverBanner() {
  if (useFailoverNode() === null) return null
  return (
    <Notice kind="outage">{t`This page has failed over to another node. Live charts are paused, and other pages open there in a new tab.`}</Notice>
  )
}
