'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { SearchInput } from '@patternfly/react-core'
import { useState } from 'react'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../components/tables/searched-table.tsx'
import { usePaging } from '../../../components/tables/table-pagination.tsx'
import { isPaged, useMemberPage } from '../../../live/channels/member-pages.ts'
import type { Member } from './member-roles.ts'

const pageRows = 20

/** The node searches and pages the members of a large channel, and the browser those of a small one. */
export function MemberTable({ channel, columns }: { channel: ChannelMembership; columns: Column<Member>[] }) {
  const [text, setText] = useState('')
  const paging = usePaging(pageRows)
  const page = useMemberPage(channel, text, paging)
  const table = {
    label: t`Members`,
    columns,
    rowKey: ({ id }: Member) => id,
    empty: { title: t`No members`, body: t`Add people or groups to this channel.` },
  }
  if (!isPaged(channel))
    return (
      <SearchedTable
        {...table}
        rows={channel.members}
        textOf={({ name, displayName }) => `${name} ${displayName}`}
      />
    )
  const search = (value: string) => {
    setText(value)
    paging.reset()
  }
  return (
    <DataTable
      {...table}
      rows={page.data?.rows}
      error={page.error}
      onRetry={() => void page.refetch()}
      paging={{ ...paging, total: page.data?.total ?? channel.memberCount }}
      onClearFilters={text === '' ? undefined : () => search('')}
      toolbar={
        <SearchInput
          aria-label={t`Search members`}
          placeholder={t`Name`}
          value={text}
          onChange={(_event, value) => search(value)}
          onClear={() => search('')}
        />
      }
    />
  )
}
