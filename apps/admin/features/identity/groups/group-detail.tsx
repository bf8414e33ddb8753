'use client'

import type { GroupView } from '@holdfast/api/contract/groups'
import { limits } from '@holdfast/api/contract/limits'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, Flex, Skeleton, Title } from '@patternfly/react-core'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { TargetHistory } from '../../../components/audit/target-history.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { Link } from '../../../components/link.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import type { Column } from '../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../components/tables/searched-table.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { GroupAddMembers, GroupEdit } from './group-dialogs.tsx'

/** One group: the list has everything of it, so the detail takes it from there. */
export function useGroup(id: string | null) {
  const list = useQuery(trpc.groups.list.queryOptions({ limit: limits.listRows }, { enabled: id !== null }))
  return {
    data: id === null ? undefined : list.data?.rows.find((group) => group.id === id),
    error: list.error,
    isMissing: list.data !== undefined,
    retry: () => void list.refetch(),
  }
}

interface GroupDetailProps {
  group: ReturnType<typeof useGroup>
  onRemoved: () => void
}

export function GroupDetail({ group, onRemoved }: GroupDetailProps) {
  if (group.error !== null) return <FailureAlert error={group.error} onRetry={group.retry} />
  if (group.data === undefined)
    return group.isMissing ? (
      <Content component="p">
        <Trans>This group no longer exists.</Trans>
      </Content>
    ) : (
      <Skeleton screenreaderText={t`Loading the group`} />
    )
  return <Group group={group.data} onRemoved={onRemoved} />
}

type Member = GroupView['members'][number]

function Group({ group, onRemoved }: { group: GroupView; onRemoved: () => void }) {
  const may = useAllowed()
  const accepts = (change: 'add' | 'remove') => !group.refusedChanges?.includes(change)
  const toasts = useToasts()
  const [dialog, setDialog] = useState<'add' | 'edit' | 'remove' | null>(null)
  const [leaving, setLeaving] = useState<Member | null>(null)
  const columns: Column<Member>[] = [
    {
      key: 'name',
      title: t`Person`,
      cell: (member) => <Link href={paths.people(member.id)}>{member.displayName}</Link>,
      modifier: 'truncate',
    },
    { key: 'login', title: t`Login name`, cell: (member) => member.name, modifier: 'truncate' },
    {
      key: 'remove',
      title: t`Remove`,
      isTitleHidden: true,
      modifier: 'fitContent',
      cell: (member) =>
        may('groups.removeMembers') &&
        accepts('remove') && (
          <Button
            variant="plain"
            size="sm"
            icon={<TimesIcon />}
            aria-label={t`Remove ${{ name: member.displayName }}`}
            onClick={() => setLeaving(member)}
          />
        ),
    },
  ]
  return (
    <>
      {group.description !== '' && (
        <Content component="p" dir="auto">
          {group.description}
        </Content>
      )}
      <Flex gap={{ default: 'gapSm' }}>
        {may('groups.addMembers') && accepts('add') && (
          <Button size="sm" variant="secondary" onClick={() => setDialog('add')}>
            <Trans>Add people…</Trans>
          </Button>
        )}
        {may('groups.update') && (
          <Button size="sm" variant="secondary" onClick={() => setDialog('edit')}>
            <Trans>Edit…</Trans>
          </Button>
        )}
        {may('groups.remove') && accepts('remove') && (
          <Button size="sm" variant="secondary" isDanger onClick={() => setDialog('remove')}>
            <Trans>Remove…</Trans>
          </Button>
        )}
      </Flex>
      {!accepts('remove') && (
        <Content component="p">
          {accepts('add')
            ? t`This group requires a second factor, so only an owner or security officer can remove its members.`
            : t`This group is in a channel that you do not manage, so you cannot change its members.`}
        </Content>
      )}
      <Title headingLevel="h3" size="md">
        {plural({ count: group.members.length }, { one: '# person', other: '# people' })}
      </Title>
      <SearchedTable
        label={t`Group members`}
        columns={columns}
        rows={group.members}
        rowKey={(member) => member.id}
        textOf={({ name, displayName }) => `${name} ${displayName}`}
        empty={{ title: t`No members`, body: t`Add people to this group.` }}
      />
      {may('audit.search') && <TargetHistory target={group.id} />}
      {dialog === 'add' && <GroupAddMembers group={group} onClose={() => setDialog(null)} />}
      {dialog === 'edit' && <GroupEdit group={group} onClose={() => setDialog(null)} />}
      {dialog === 'remove' && (
        <ConfirmDialog
          isDanger
          title={t`Remove the group ${{ name: group.name }}?`}
          confirm={t`Remove`}
          run={async () => {
            await api.groups.remove.mutate({ id: group.id })
            toasts.success(t`${{ name: group.name }} removed`)
            onRemoved()
          }}
          onClose={() => setDialog(null)}
        >
          <Content component="p">
            <Trans>
              People who are in a channel only through this group lose access to that channel. Their accounts
              are not affected.
            </Trans>
          </Content>
        </ConfirmDialog>
      )}
      {leaving !== null && (
        <ConfirmDialog
          isDanger
          title={t`Remove ${{ name: leaving.displayName }} from ${{ group: group.name }}?`}
          confirm={t`Remove`}
          run={async () => {
            await api.groups.removeMembers.mutate({ id: group.id, members: [leaving.id], omitMembers: true })
          }}
          onClose={() => setLeaving(null)}
        >
          <Content component="p">
            <Trans>They lose access to channels that they are in only through this group.</Trans>
          </Content>
        </ConfirmDialog>
      )}
    </>
  )
}
