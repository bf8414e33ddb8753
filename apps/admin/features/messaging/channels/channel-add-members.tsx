'use client'

import { type ChannelMembership, channelMembers } from '@holdfast/api/contract/channels'
import { isAppointedManager } from '@holdfast/api/contract/permissions/facts'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../lib/api.ts'
import { isPaged } from '../../../live/channels/member-pages.ts'
import { nobody, PeopleField, pickedPeople } from '../../identity/pickers/people-field.tsx'
import { GroupsField } from './groups-field.tsx'
import { refreshChannels } from './refresh.ts'

const schema = channelMembers.extend({ members: pickedPeople })

/** Adds people by name and groups as a whole. */
export function ChannelAddMembers({ channel, onClose }: { channel: ChannelMembership; onClose: () => void }) {
  const isLarge = isPaged(channel)
  const whole = useQuery(trpc.channels.get.queryOptions({ id: channel.id }, { enabled: isLarge }))
  const { members } = (isLarge && whole.data) || channel
  const form = useSchemaForm({
    schema,
    values: { id: channel.id, members: nobody, groups: [] },
    send: async (added) => {
      await api.channels.addMembers.mutate({ ...added, omitMembers: true })
      onClose()
      await refreshChannels()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Add members to ${{ channel: channel.title }}`}
      confirm={t`Add`}
      isReady={form.isChanged}
      onClose={onClose}
    >
      <p>
        {channel.kind === 'open'
          ? t`New members can read all earlier messages and files.`
          : isAppointedManager(channel)
            ? t`New members can read the same earlier messages and files as you.`
            : t`You add them by your staff role, so new members can read only later messages. The channel shows that you added them.`}
      </p>
      <PeopleField
        field={form.field('members')}
        label={t`People`}
        without={members.filter((member) => member.via === null)}
      />
      <GroupsField field={form.field('groups')} label={t`Groups`} without={channel.groups} />
    </FormDialog>
  )
}
