'use client'

import type { ClusterMember } from '@holdfast/api/contract/cluster'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Grid } from '@patternfly/react-core'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { DetailPart } from '../../../components/details/detail-part.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { formatBytes, formatMs, formatNumber } from '../../../lib/format.ts'
import { formatSkew, stateMeanings, stateWords } from './verdict.ts'

function Chain({ member }: { member: ClusterMember }) {
  if (member.state === 'unreachable')
    return (
      <span className="hf-subtle">
        <Trans>unknown</Trans>
      </span>
    )
  if (member.chainAgrees === null)
    return (
      <span className="hf-subtle">
        <Trans>not compared yet</Trans>
      </span>
    )
  return member.chainAgrees ? (
    <StatusLabel status="ok">{t`Matches`}</StatusLabel>
  ) : (
    <StatusLabel status="alert">{t`Differs`}</StatusLabel>
  )
}

function Etcd({ member }: { member: ClusterMember }) {
  const { etcd } = member
  if (etcd === null)
    return (
      <span className="hf-subtle">
        <Trans>no response</Trans>
      </span>
    )
  return etcd.healthy ? <StatusLabel status="ok" /> : <StatusLabel status="alert">{t`Unhealthy`}</StatusLabel>
}

interface MemberFactsProps {
  member: ClusterMember
  networks: string
  isSingle: boolean
}

export function MemberFacts({ member, networks, isSingle }: MemberFactsProps) {
  const { etcd, name, lag, clockSkewMs } = member
  return (
    <Grid hasGutter lg={6}>
      <div>
        <Facts
          label={t`Details of ${name}`}
          facts={[
            {
              term: t`State`,
              value: !isSingle && `${stateWords[member.state]}: ${stateMeanings[member.state]}`,
            },
            { term: t`Site`, value: member.site },
            { term: t`Networks`, value: networks },
            {
              term: t`Replication lag`,
              value: !isSingle && plural(lag, { one: '# entry', other: '# entries' }),
            },
            {
              term: t`Clock offset`,
              value:
                !member.self &&
                (clockSkewMs === null || member.state === 'unreachable'
                  ? t`unknown`
                  : formatSkew(clockSkewMs)),
            },
            {
              term: t`URL`,
              value: member.url !== null && (
                <a href={member.url} className="hf-code hf-code-wrap">
                  {member.url}
                </a>
              ),
            },
            { term: t`Started`, value: <RelativeTime at={member.startedAt} never={t`unknown`} /> },
            { term: t`Last seen`, value: !member.self && <RelativeTime at={member.lastSeenAt} /> },
          ]}
        />
      </div>
      <DetailPart title={t`Technical details`}>
        <Facts
          label={t`Technical details of ${name}`}
          facts={[
            { term: t`Node ID`, value: <CopyableText text={member.nodeId} label={t`node ID`} isWrapped /> },
            {
              term: t`Log index`,
              value: t`${{ applied: formatNumber(member.index) }} applied · ${{ durable: formatNumber(member.durableIndex) }} on disk`,
            },
            {
              term: t`State hash`,
              value: member.chain !== '' && (
                <CopyableText text={member.chain} label={t`state hash`} isWrapped />
              ),
            },
            { term: t`Hash check`, value: !member.self && <Chain member={member} /> },
            { term: t`etcd health`, value: !isSingle && <Etcd member={member} /> },
            { term: t`etcd version`, value: etcd?.version },
            {
              term: t`etcd database`,
              value:
                etcd !== null &&
                t`${{ size: formatBytes(etcd.databaseBytes) }}, ${{ used: formatBytes(etcd.databaseInUseBytes) }} in use`,
            },
            { term: t`etcd memory`, value: etcd !== null && formatBytes(etcd.rssBytes) },
            {
              term: t`Last commit time`,
              value: etcd !== null && etcd.commitMs !== null && formatMs(etcd.commitMs),
            },
          ]}
        />
      </DetailPart>
    </Grid>
  )
}
