'use client'

import type { ClusterMember, ClusterView } from '@holdfast/api/contract/cluster'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Label, Stack, Tooltip } from '@patternfly/react-core'
import { CopyableText } from '../../components/copyable-text.tsx'
import { type Column, DataTable } from '../../components/data-table.tsx'
import { DetailPart } from '../../components/detail-part.tsx'
import { Ellipsis } from '../../components/ellipsis.tsx'
import { Facts } from '../../components/facts.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { StatusLabel } from '../../components/status-label.tsx'
import { formatBytes, formatMs, formatNumber } from '../../lib/format.ts'
import { useAllowed } from '../session/use-session.ts'
import css from './cluster.module.css'
import { formatSkew, stateMeanings, stateWords } from './verdict.ts'

interface MembersTableProps {
  view: ClusterView
  onRemove: (member: ClusterMember) => void
  onAddress: () => void
}

/** Each member in a row; what does not fit folds out. */
export function MembersTable({ view, onRemove, onAddress }: MembersTableProps) {
  const may = useAllowed()
  const actions = (row: ClusterMember) => [
    ...(row.self && may('cluster.setAddress')
      ? [{ title: t`Change address…`, isDisabled: !view.writable, onClick: onAddress }]
      : []),
    ...(view.members.length > 1 && may('cluster.remove')
      ? [{ title: t`Remove…`, isDisabled: !view.writable, onClick: () => onRemove(row) }]
      : []),
  ]
  const hasActions = may('cluster.setAddress') || may('cluster.remove')
  return (
    <DataTable
      label={t`Members`}
      columns={columns}
      rows={view.members}
      rowKey={(row) => row.nodeId}
      expanded={(row) => <MemberFacts member={row} />}
      {...(hasActions ? { actions } : {})}
      empty={{ title: t`No known members`, body: t`This node has not received the member list yet.` }}
    />
  )
}

const columns: Column<ClusterMember>[] = [
  {
    key: 'name',
    title: t`Node`,
    cell: (row) => (
      <div className={css.tags}>
        <Ellipsis text={row.name} isShort />
        {row.leader && (
          <Label isCompact color="purple">
            <Trans>leader</Trans>
          </Label>
        )}
        {row.self && (
          <Label isCompact color="blue">
            <Trans>this node</Trans>
          </Label>
        )}
      </div>
    ),
    width: 25,
  },
  {
    key: 'state',
    title: t`State`,
    cell: (row) => (
      <Tooltip content={stateMeanings[row.state]}>
        <span>
          <StatusLabel status={row.state} />
        </span>
      </Tooltip>
    ),
  },
  {
    key: 'lag',
    title: t`Replication lag`,
    cell: ({ lag }) => (
      <span className={css.number}>{plural(lag, { one: '# entry', other: '# entries' })}</span>
    ),
  },
  {
    key: 'clock',
    title: t`Clock offset`,
    cell: (row) => (
      <span className={css.number}>
        {row.self
          ? '–'
          : row.clockSkewMs === null || row.state === 'unreachable'
            ? '?'
            : formatSkew(row.clockSkewMs)}
      </span>
    ),
  },
  { key: 'version', title: t`Version`, cell: (row) => <span className={css.number}>{row.version}</span> },
]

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

function MemberFacts({ member }: { member: ClusterMember }) {
  const { etcd, name } = member
  return (
    <Stack hasGutter>
      <Facts
        label={t`Details of ${name}`}
        facts={[
          { term: t`State`, value: `${stateWords[member.state]}: ${stateMeanings[member.state]}` },
          { term: t`Site`, value: member.site },
          { term: t`Address`, value: member.address },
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
      <DetailPart title={t`Technical details`} isEmpty={null}>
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
            { term: t`etcd health`, value: <Etcd member={member} /> },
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
    </Stack>
  )
}
