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

const peopleCount = (count: number): string => plural(count, { one: '# person', other: '# people' })

interface PeopleTableProps {
  selectedId: string | null
  onSelect: (id: string) => void
  actionsOf: (person: PersonView) => OfferedAction[]
}

export function PeopleTable({ selectedId, onSelect, actionsOf }: PeopleTableProps) {
  const { filters, change, query, table } = useTableFilters<Filters>({ text: '', role: '', status: '' })
  const wanted = {
    text: query.text,
    role: filters.role || undefined,
    status: filters.status || undefined,
    // Sources and programs are listed under Equipment.
    isProgram: false,
  }
  const loadPage: LoadPage<PersonView> = (page) => api.people.list.query({ ...wanted, ...page })
  const bulkActions = usePeopleBulk()
  const list = useQuery(
    trpc.people.list.queryOptions({ ...query, ...wanted }, { placeholderData: keepPreviousData }),
  )
  return (
    <DataTable
      label={t`People`}
      columns={list.data?.rows.some(({ providers }) => providers.length > 0) ? columnsWithSource : columns}
      {...table(list)}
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
      empty={{ title: t`No people yet`, body: t`Add people one by one, or import a list.`, icon: UsersIcon }}
      toolbar={
        <TableToolbar
          label={t`Search people`}
          placeholder={t`Name`}
          text={filters.text}
          onText={(text) => change({ text })}
          found={list.data && peopleCount(list.data.total)}
        >
          <FilterSelect
            label={t`Role`}
            any={t`All roles`}
            options={roles.map((role) => [role, roleTitles[role]])}
            value={filters.role}
            onChange={(role) => change({ role })}
          />
          <FilterSelect
            label={t`Status`}
            any={t`All statuses`}
            options={statuses}
            value={filters.status}
            onChange={(status) => change({ status })}
          />
          <ExportButton name="people" columns={csv} loadPage={loadPage} rowKey={(row) => row.id} />
        </TableToolbar>
      }
    />
  )
}
