'use client'

import type { GroupView } from '@holdfast/api/contract/groups'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { BulkAction } from '../../../components/bulk/bulk.ts'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import type { LoadPage } from '../../../components/tables/all-rows.ts'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { type CsvColumns, csvTime, ExportButton } from '../../../components/tables/export-button.tsx'
import { TableToolbar } from '../../../components/tables/table-toolbar.tsx'
import { useTableFilters } from '../../../components/tables/use-table-filters.ts'
import { api, trpc } from '../../../lib/api.ts'
import { formatNumber } from '../../../lib/format.ts'
import { refreshPeople } from '../../../live/people/refresh.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { GroupCreate } from './group-dialogs.tsx'

const columns: Column<GroupView>[] = [
  {
    key: 'name',
    title: t`Group`,
    cell: (row) => <Ellipsis text={row.name} />,
    sort: (row) => row.name,
    width: 30,
  },
  {
    key: 'description',
    title: t`Description`,
    cell: (row) => <span dir="auto">{row.description}</span>,
    modifier: 'truncate',
  },
  {
    key: 'members',
    title: t`People`,
    cell: (row) => formatNumber(row.members.length),
    sort: (row) => row.members.length,
  },
  {
    key: 'created',
    title: t`Created`,
    cell: (row) => <RelativeTime at={row.createdAt} />,
    sort: (row) => row.createdAt,
    modifier: 'nowrap',
  },
]

const csv: CsvColumns<GroupView> = {
  name: (row) => row.name,
  description: (row) => row.description,
  members: (row) => row.members.map(({ name }) => name).join(' '),
  createdAt: (row) => csvTime(row.createdAt),
  id: (row) => row.id,
}

const remove: BulkAction<GroupView> = {
  key: 'remove',
  title: t`Remove`,
  question: (count) => plural(count, { one: 'Remove # group?', other: 'Remove # groups?' }),
  body: (
    <p>{t`People who are in a channel only through these groups lose access to that channel. Their accounts are not affected.`}</p>
  ),
  isDanger: true,
  skip: ({ refusedChanges }) =>
    refusedChanges?.includes('remove') ? t`Your role cannot remove this group.` : null,
  run: ({ id }) => api.groups.remove.mutate({ id }),
}

interface GroupsTableProps {
  selectedId: string | null
  onSelect: (id: string | null) => void
}

export function GroupsTable({ selectedId, onSelect }: GroupsTableProps) {
  const may = useAllowed()
  const [isCreating, setIsCreating] = useState(false)
  const { filters, change, query, table } = useTableFilters({ text: '' })
  const list = useQuery(trpc.groups.list.queryOptions(query, { placeholderData: keepPreviousData }))
  const loadPage: LoadPage<GroupView> = (page) => api.groups.list.query({ ...query, ...page })
  const create = may('groups.create') && (
    <Button onClick={() => setIsCreating(true)}>
      <Trans>Create group</Trans>
    </Button>
  )
  return (
    <>
      <DataTable
        label={t`Groups`}
        columns={columns}
        {...table(list)}
        rowKey={(row) => row.id}
        onOpen={(row) => onSelect(row.id)}
        openKey={selectedId}
        bulk={{
          actions: may('groups.remove') ? [remove] : [],
          nameOf: (row) => row.name,
          filters: query.text,
          loadPage,
          onDone: () => {
            onSelect(null)
            return refreshPeople()
          },
        }}
        initialSort={{ key: 'name', direction: 'asc' }}
        empty={{
          title: t`No groups yet`,
          icon: UsersIcon,
          body: t`Adding a group to a channel adds all of its members, including people who join the group later.`,
          action: create,
        }}
        toolbar={
          <TableToolbar
            label={t`Search groups`}
            placeholder={t`Name or description`}
            text={filters.text}
            onText={(text) => change({ text })}
            found={list.data && plural({ count: list.data.total }, { one: '# group', other: '# groups' })}
          >
            {create}
            <ExportButton name="groups" columns={csv} loadPage={loadPage} rowKey={(row) => row.id} />
          </TableToolbar>
        }
      />
      {isCreating && (
        <GroupCreate
          onClose={() => setIsCreating(false)}
          onCreated={(id) => {
            setIsCreating(false)
            onSelect(id)
          }}
        />
      )}
    </>
  )
}
