'use client'
import type { ChannelView } from '@holdfast/api/contract/channels'
import { limits } from '@holdfast/api/contract/limits'
import { joinRefusal } from '@holdfast/api/contract/permissions/channels'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { BusyButton } from '../../../components/busy-button.tsx'
import { ListDialog } from '../../../components/dialogs/list-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { useSession } from '../../../session/use-session.ts'
import { nobody, PeopleField, pickedPeople } from '../../identity/pickers/people-field.tsx'

interface StartProps {
  onOpen: (channel: string) => void
}

const maxOthers = limits.directPeople - 1
const tooMany = t`A direct conversation can have at most ${{ max: limits.directPeople }} people, including you. Use a private channel for more.`
const directSchema = z.object({
  people: pickedPeople.pipe(z.array(z.string()).min(1).max(maxOthers, tooMany)),
})

export function DirectDialog({ onOpen, onClose }: StartProps & { onClose: () => void }) {
  const { personId } = useSession()
  const form = useSchemaForm({
    schema: directSchema,
    values: { people: nobody },
    send: async ({ people }) => {
      const channel = await api.channels.directGroup.mutate({ people })
      onOpen(channel.id)
    },
  })
  return (
    <FormDialog form={form} title={t`Send a direct message`} confirm={t`Open`} onClose={onClose}>
      <PeopleField
        field={form.field('people')}
        label={t`People`}
        help={t`Choose up to ${{ max: maxOthers }} people.`}
        without={[{ id: personId }]}
      />
    </FormDialog>
  )
}

const openColumns: Column<ChannelView>[] = [
  { key: 'title', title: t`Channel`, cell: (row) => <span dir="auto">{row.title}</span>, width: 40 },
  { key: 'topic', title: t`Topic`, cell: (row) => <span dir="auto">{row.topic}</span>, modifier: 'truncate' },
  {
    key: 'members',
    title: t`Members`,
    cell: (row) => plural(row.memberCount, { one: '# member', other: '# members' }),
    modifier: 'nowrap',
  },
]

export function JoinDialog({ onOpen, onClose }: StartProps & { onClose: () => void }) {
  const list = useQuery(
    trpc.channels.list.queryOptions({ limit: limits.listRows }, { placeholderData: keepPreviousData }),
  )
  const join = useMutation(
    trpc.channels.join.mutationOptions({
      onSuccess: async (channel) => {
        onOpen(channel.id)
        await queryClient.invalidateQueries(trpc.channels.pathFilter())
      },
    }),
  )
  const rows = list.data?.rows.filter((row) => !row.joined && joinRefusal(row) === null)
  return (
    <ListDialog title={t`Join an open channel`} variant="medium" onClose={onClose}>
      <Content component="p">
        <Trans>Anyone can join these channels and read their earlier messages.</Trans>
      </Content>
      <FailureAlert error={join.error} />
      <DataTable
        label={t`Open channels`}
        columns={[
          ...openColumns,
          {
            key: 'join',
            title: t`Join`,
            isTitleHidden: true,
            modifier: 'fitContent',
            cell: (row) => (
              <BusyButton
                size="sm"
                variant="secondary"
                aria-label={t`Join ${{ channel: row.title }}`}
                isDisabled={join.isPending}
                isBusy={join.isPending && join.variables.id === row.id}
                onClick={() => join.mutate({ id: row.id })}
              >
                <Trans>Join</Trans>
              </BusyButton>
            ),
          },
        ]}
        rows={rows}
        rowKey={(row) => row.id}
        error={list.error}
        onRetry={() => void list.refetch()}
        empty={{
          title: t`No open channels to join`,
          body: t`You have joined every open channel.`,
        }}
      />
    </ListDialog>
  )
}
