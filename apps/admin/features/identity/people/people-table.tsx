'use client'

import type { PersonView } from '@holdfast/api/contract/people'
import { type Role, roles } from '@holdfast/api/contract/policy'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Label } from '@patternfly/react-core'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import type { LoadPage } from '../../../components/tables/all-rows.ts'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { type CsvColumns, csvTime, ExportButton } from '../../../components/tables/export-button.tsx'
import { FilterSelect, TableToolbar } from '../../../components/tables/table-toolbar.tsx'
import { useTableFilters } from '../../../components/tables/use-table-filters.ts'
import { api, trpc } from '../../../lib/api.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { refreshPeople } from '../../../live/people/refresh.ts'
import { sourceText } from '../identities/providers.ts'
import { usePeopleBulk } from './use-people-bulk.tsx'
import type { OfferedAction } from './use-person-actions.tsx'

const statuses = [
  ['active', t`Active`],
  ['suspended', t`Suspended`],
  ['erased', t`Erased`],
] as const

interface Filters {
  text: string
  role: Role | ''
  status: (typeof statuses)[number][0] | ''
}

const columns: Column<PersonView>[] = [
  {
    key: 'name',
    title: t`Name`,
    cell: (row) => <Ellipsis text={row.displayName} />,
    sort: (row) => row.displayName,
    modifier: 'truncate',
    width: 25,
  },
  {
    key: 'login',
    title: t`Login name`,
    cell: (row) => <Ellipsis text={row.name} />,
    sort: (row) => row.name,
    modifier: 'truncate',
    width: 15,
  },
  {
    key: 'role',
    title: t`Role`,
    cell: (row) => (
      <>
        {roleTitles[row.role]}{' '}
        {row.kind === 'service' && (
          <Label isCompact>
            <Trans>Service</Trans>
          </Label>
        )}
      </>
    ),
    sort: (row) => roleTitles[row.role],
  },
  {
    key: 'status',
    title: t`Status`,
    cell: (row) => <StatusLabel status={row.lockedUntil === null ? row.status : 'locked'} />,
    sort: (row) => row.status,
  },
  {
    key: 'presence',
    title: t`Presence`,
    cell: (row) => row.status !== 'erased' && <StatusLabel status={row.presence} />,
    sort: (row) => row.presence,
  },
  {
    key: 'seen',
    title: t`Last seen`,
    cell: (row) => <RelativeTime at={row.lastSeenAt} />,
    sort: (row) => row.lastSeenAt,
    modifier: 'nowrap',
  },
]

const sourceColumn: Column<PersonView> = {
  key: 'source',
  title: t`Source`,
  cell: (row) => row.status !== 'erased' && sourceText(row.providers),
  sort: (row) => sourceText(row.providers),
}
const columnsWithSource = columns.flatMap((column) =>
  column.key === 'role' ? [column, sourceColumn] : [column],
)

/** A program posts with a token and keeps no connection, so it has no presence. */
const programColumns = columns.filter(({ key }) => key !== 'presence' && key !== 'role')

/** The first columns are those of the import. */
const csv: CsvColumns<PersonView> = {
  name: (row) => row.name,
  displayName: (row) => row.displayName,
  role: (row) => row.role,
  status: (row) => row.status,
  kind: (row) => row.kind,
  factors: (row) => row.factors.join(' '),
  lastSeenAt: (row) => csvTime(row.lastSeenAt),
  createdAt: (row) => csvTime(row.createdAt),
  id: (row) => row.id,
  providers: (row) => row.providers.join(' '),
}

const views = {
  people: {
    label: t`People`,
    search: t`Search people`,
    count: (count: number) => plural(count, { one: '# person', other: '# people' }),
    empty: { title: t`No people yet`, body: t`Add people one by one, or import a list.` },
    columns,
  },
  programs: {
    label: t`Programs`,
    search: t`Search programs`,
    count: (count: number) => plural(count, { one: '# program', other: '# programs' }),
    empty: { title: t`No programs yet`, body: t`A program gets its account when you create a token for it.` },
    columns: programColumns,
  },
}

interface PeopleTableProps {
  view: keyof typeof views
  selectedId: string | null
  onSelect: (id: string) => void
  actionsOf: (person: PersonView) => OfferedAction[]
  presenceNow: (person: PersonView) => PersonView['presence']
}

export function PeopleTable({ view, selectedId, onSelect, actionsOf, presenceNow }: PeopleTableProps) {
  const { filters, change, query, table } = useTableFilters<Filters>({ text: '', role: '', status: '' })
  const isProgram = view === 'programs'
  const { label, search, count, empty, columns } = views[view]
  const wanted = {
    text: query.text,
    role: filters.role || undefined,
    status: filters.status || undefined,
    isProgram,
  }
  const loadPage: LoadPage<PersonView> = (page) => api.people.list.query({ ...wanted, ...page })
  const bulkActions = usePeopleBulk()
  const list = useQuery(
    trpc.people.list.queryOptions({ ...query, ...wanted }, { placeholderData: keepPreviousData }),
  )
  return (
    <DataTable
      label={label}
      columns={list.data?.rows.some(({ providers }) => providers.length > 0) ? columnsWithSource : columns}
      {...table(list)}
      rows={list.data?.rows.map((row) => ({ ...row, presence: presenceNow(row) }))}
      rowKey={(row) => row.id}
      onOpen={(row) => onSelect(row.id)}
      openKey={selectedId}
      actions={actionsOf}
      bulk={{
        actions: bulkActions,
        nameOf: (row) => row.displayName,
        filters: wanted,
        loadPage,
        onDone: refreshPeople,
      }}
      initialSort={{ key: 'name', direction: 'asc' }}
      empty={{ ...empty, icon: UsersIcon }}
      toolbar={
        <TableToolbar
          label={search}
          placeholder={t`Name`}
          text={filters.text}
          onText={(text) => change({ text })}
          found={list.data && count(list.data.total)}
        >
          {!isProgram && (
            <FilterSelect
              label={t`Role`}
              any={t`All roles`}
              options={roles.map((role) => [role, roleTitles[role]])}
              value={filters.role}
              onChange={(role) => change({ role })}
            />
          )}
          <FilterSelect
            label={t`Status`}
            any={t`All statuses`}
            options={statuses}
            value={filters.status}
            onChange={(status) => change({ status })}
          />
          <ExportButton name={view} columns={csv} loadPage={loadPage} rowKey={(row) => row.id} />
        </TableToolbar>
      }
    />
  )
}
