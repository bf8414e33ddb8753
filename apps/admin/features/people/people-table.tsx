'use client'

import type { PersonView } from '@holdfast/api/contract/people'
import { type Role, roles, roleTitles } from '@holdfast/api/contract/policy'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Label } from '@patternfly/react-core'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { type Column, DataTable } from '../../components/data-table.tsx'
import { Ellipsis } from '../../components/ellipsis.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { StatusLabel } from '../../components/status-label.tsx'
import { FilterSelect, TableToolbar } from '../../components/table-toolbar.tsx'
import { useTableFilters } from '../../components/use-table-filters.ts'
import { trpc } from '../../lib/api.ts'
import { useAllowed } from '../session/use-session.ts'
import { PersonAdd } from './person-add.tsx'
import { PersonImport } from './person-import.tsx'
import type { OfferedAction } from './use-person-actions.tsx'

const refetchMs = 15_000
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

interface PeopleTableProps {
  selectedId: string | null
  onSelect: (id: string) => void
  actionsOf: (person: PersonView) => OfferedAction[]
  presenceNow: (person: PersonView) => PersonView['presence']
  onPassword: (made: { name: string; password: string }) => void
}

export function PeopleTable({ selectedId, onSelect, actionsOf, presenceNow, onPassword }: PeopleTableProps) {
  const may = useAllowed()
  const [dialog, setDialog] = useState<'add' | 'import' | null>(null)
  const { filters, change, query, table } = useTableFilters<Filters>({ text: '', role: '', status: '' })
  const list = useQuery(
    trpc.people.list.queryOptions(
      { ...query, role: filters.role || undefined, status: filters.status || undefined },
      { refetchInterval: refetchMs, placeholderData: keepPreviousData },
    ),
  )
  return (
    <>
      <DataTable
        label={t`People`}
        columns={columns}
        {...table(list)}
        rows={list.data?.rows.map((row) => ({ ...row, presence: presenceNow(row) }))}
        rowKey={(row) => row.id}
        onOpen={(row) => onSelect(row.id)}
        openKey={selectedId}
        actions={actionsOf}
        initialSort={{ key: 'name', direction: 'asc' }}
        empty={{
          title: t`No people yet`,
          icon: UsersIcon,
          body: t`Add people one by one, or import a list.`,
        }}
        toolbar={
          <TableToolbar
            label={t`Search people`}
            placeholder={t`Name`}
            text={filters.text}
            onText={(text) => change({ text })}
            found={list.data && plural({ count: list.data.total }, { one: '# person', other: '# people' })}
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
            {may('people.add') && (
              <Button onClick={() => setDialog('add')}>
                <Trans>Add a person</Trans>
              </Button>
            )}
            {may('people.addMany') && (
              <Button variant="secondary" onClick={() => setDialog('import')}>
                <Trans>Import…</Trans>
              </Button>
            )}
          </TableToolbar>
        }
      />
      {dialog === 'add' && (
        <PersonAdd
          onClose={() => setDialog(null)}
          onAdded={(name, password) => {
            setDialog(null)
            if (password !== null) onPassword({ name, password })
          }}
        />
      )}
      {dialog === 'import' && <PersonImport onClose={() => setDialog(null)} />}
    </>
  )
}
