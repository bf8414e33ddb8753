'use client'

import {
  type LdapSyncChange,
  type LdapSyncChangeKind,
  type LdapSyncCounts,
  type LdapSyncPreview,
  ldapSyncLimits,
} from '@holdfast/api/contract/ldap-sync'
import { plural, t } from '@lingui/core/macro'
import { Facts } from '../../../components/details/facts.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../components/tables/searched-table.tsx'
import { formatList, formatNumber } from '../../../lib/format.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'

/** In the order of the list: changes that need attention come first. */
const kinds: Record<LdapSyncChangeKind, { title: string; count: (count: number) => string }> = {
  suspend: {
    title: t`Suspend`,
    count: (count) => plural(count, { one: '# suspension', other: '# suspensions' }),
  },
  skip: {
    title: t`Skip`,
    count: (count) => plural(count, { one: '# skipped user', other: '# skipped users' }),
  },
  reactivate: {
    title: t`Reactivate`,
    count: (count) => plural(count, { one: '# reactivation', other: '# reactivations' }),
  },
  update: { title: t`Update`, count: (count) => plural(count, { one: '# update', other: '# updates' }) },
  create: {
    title: t`Create`,
    count: (count) => plural(count, { one: '# new account', other: '# new accounts' }),
  },
}
const order = Object.keys(kinds) as LdapSyncChangeKind[]

export function countsText(counts: LdapSyncCounts): string {
  const parts = order.filter((kind) => counts[kind] > 0).map((kind) => kinds[kind].count(counts[kind]))
  return parts.length === 0 ? t`No changes` : formatList(parts)
}

const causes = { disabled: t`Disabled in the directory`, removed: t`Not found in the directory` }

function detailsOf(change: LdapSyncChange): string[] {
  const { cause, problem, loginName, previousDisplayName, role, addedGroups, removedGroups } = change
  return [
    cause && causes[cause],
    problem,
    loginName && t`New login name: ${loginName}`,
    previousDisplayName && t`Previous display name: ${previousDisplayName}`,
    role &&
      (role.from === null
        ? t`Role: ${{ role: roleTitles[role.to] }}`
        : t`Role: from ${{ from: roleTitles[role.from] }} to ${{ to: roleTitles[role.to] }}`),
    addedGroups?.length && t`Joins ${{ groups: formatList(addedGroups) }}`,
    removedGroups?.length && t`Leaves ${{ groups: formatList(removedGroups) }}`,
  ].filter((line) => typeof line === 'string')
}

type Keyed<Row> = Row & { key: string }
const keyed = <Row,>(rows: Row[]): Keyed<Row>[] => rows.map((row, index) => ({ ...row, key: String(index) }))

const changeColumns: Column<Keyed<LdapSyncChange>>[] = [
  {
    key: 'account',
    title: t`Account`,
    cell: ({ name, displayName }) => (
      <>
        <bdi>{displayName}</bdi> <bdi className="hf-subtle">{name}</bdi>
      </>
    ),
    modifier: 'breakWord',
    width: 35,
  },
  {
    key: 'kind',
    title: t`Change`,
    cell: ({ kind }) => (
      <StatusLabel status={kind === 'suspend' || kind === 'skip' ? 'warning' : 'ok'}>
        {kinds[kind].title}
      </StatusLabel>
    ),
    modifier: 'nowrap',
  },
  {
    key: 'details',
    title: t`Details`,
    cell: (change) => detailsOf(change).map((line) => <div key={line}>{line}</div>),
    modifier: 'breakWord',
  },
]

const mappingColumns: Column<Keyed<LdapSyncPreview['mappings'][number]>>[] = [
  {
    key: 'group',
    title: t`Directory group`,
    cell: ({ external }) => external,
    modifier: 'breakWord',
    width: 70,
  },
  { key: 'users', title: t`Enabled members`, cell: ({ users }) => formatNumber(users), modifier: 'nowrap' },
]

/** The changes of a sync, planned or applied. */
export function SyncReport({ report, hasMappings }: { report: LdapSyncPreview; hasMappings?: boolean }) {
  const { directoryUsers, counts, changes, mappings } = report
  const isCut = order.some((kind) => counts[kind] > ldapSyncLimits.listedChanges)
  return (
    <>
      <Facts
        label={t`Summary`}
        facts={[
          { term: t`Directory users`, value: formatNumber(directoryUsers) },
          { term: t`Changes`, value: countsText(counts) },
        ]}
      />
      {hasMappings && mappings.length > 0 && (
        <DataTable
          label={t`Mappings`}
          columns={mappingColumns}
          rows={keyed(mappings)}
          rowKey={({ key }) => key}
          empty={{ title: '', body: null }}
        />
      )}
      {changes.length > 0 && (
        <SearchedTable
          label={t`Changes`}
          columns={changeColumns}
          rows={keyed(changes.toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind)))}
          rowKey={({ key }) => key}
          textOf={({ name, displayName }) => `${name} ${displayName}`}
          empty={{ title: t`No changes`, body: null }}
        />
      )}
      {isCut && (
        <p className="hf-subtle">
          {t`The list shows the first ${{ count: ldapSyncLimits.listedChanges }} changes of each kind.`}
        </p>
      )}
    </>
  )
}
