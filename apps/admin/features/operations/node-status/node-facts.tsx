'use client'

import type { NodeStatusView } from '@holdfast/api/contract/node-status'
import { t } from '@lingui/core/macro'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { formatDate, formatDuration, formatMs, formatNumber } from '../../../lib/format.ts'
import { PaceStages, PaceText } from './pace-text.tsx'

const roles: Record<NodeStatusView['role'], string> = {
  single: t`Single node`,
  leader: t`Cluster member, leader`,
  follower: t`Cluster member, follower`,
  edge: t`Edge node`,
  gateway: t`Gateway`,
}

export function NodeFacts({ view: { role, status } }: { view: NodeStatusView }) {
  const addresses = status.addresses.map((address) => (
    <div key={address} className="hf-code hf-code-wrap">
      {address}
    </div>
  ))
  return (
    <Facts
      label={t`Node`}
      facts={[
        { term: t`Role`, value: roles[role] },
        { term: t`Version`, value: status.version },
        { term: t`Uptime`, value: formatDuration(status.now - status.startedAt) },
        { term: t`Addresses`, value: addresses },
        { term: t`Certificate expires`, value: formatDate(status.certificateExpiresAt) },
        {
          term: t`CA fingerprint`,
          value: <CopyableText text={status.caFingerprint} label={t`CA fingerprint`} shown={23} />,
        },
        { term: t`Time to store`, value: <PaceText pace={status.pace} /> },
      ]}
    />
  )
}

export function TechnicalFacts({ view: { status } }: { view: NodeStatusView }) {
  // An edge node has no audit log.
  const isCore = status.home === undefined
  return (
    <Facts
      label={t`Technical details`}
      facts={[
        { term: t`Messages`, value: formatNumber(status.messages) },
        { term: t`Not yet indexed`, value: status.searchLag > 0 && formatNumber(status.searchLag) },
        { term: t`Audit events`, value: isCore && formatNumber(status.auditEvents) },
        { term: t`Log index`, value: formatNumber(status.logIndex) },
        {
          term: t`State hash`,
          value: <CopyableText text={status.stateChain} label={t`state hash`} shown={24} />,
        },
        {
          term: t`Audit head`,
          value: isCore && <CopyableText text={status.auditHead} label={t`audit head`} shown={24} />,
        },
        { term: t`Event loop delay (p99)`, value: formatMs(status.sample.eventLoopP99Ms) },
        { term: t`Write stages`, value: <PaceStages pace={status.pace} /> },
        { term: t`As of`, value: <RelativeTime at={status.now} /> },
      ]}
    />
  )
}
