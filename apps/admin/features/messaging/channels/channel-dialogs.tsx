'use client'

import {
  type ChannelUpdate,
  type ChannelView,
  channelCreate,
  channelUpdate,
} from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import type { ReactNode } from 'react'
import { RadioField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { type FormField, useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { nobody, PeopleField, pickedPeople } from '../../identity/pickers/people-field.tsx'
import { GroupsField } from './groups-field.tsx'
import { kindOptions } from './kind-options.ts'
import { refreshChannels } from './refresh.ts'
import { RetentionField } from './retention-field.tsx'

type Changeable = Omit<ChannelUpdate, 'id'>

interface ChannelFieldsProps {
  form: { field: <Name extends keyof Changeable>(name: Name) => FormField<Changeable[Name]> }
  isNew?: boolean
  /** What is asked for a new channel only. */
  children?: ReactNode
}

/** What can be changed later too. */
function ChannelFields({ form, isNew = false, children }: ChannelFieldsProps) {
  return (
    <>
      <TextField
        field={form.field('name')}
        label={t`Name`}
        help={t`“North gate” becomes north-gate.`}
        isRequired
        autoFocus={isNew}
      />
      <TextField field={form.field('topic')} label={t`Topic`} />
      {children}
      <RetentionField field={form.field('retentionDays')} label={t`Keep messages`} hasDefault={isNew} />
      <RetentionField field={form.field('fileRetentionDays')} label={t`Keep files`} of="files" />
    </>
  )
}

const createSchema = channelCreate.extend({ members: pickedPeople })

interface ChannelCreateProps {
  onCreated: (id: string) => void
  onClose: () => void
}

/** Makes a channel, with its members at once. */
export function ChannelCreate({ onCreated, onClose }: ChannelCreateProps) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema: createSchema,
    values: {
      name: '',
      kind: 'group',
      topic: '',
      members: nobody,
      groups: [],
      retentionDays: undefined,
      fileRetentionDays: null,
    },
    refusals: { 'name-taken': 'name' },
    send: async (channel) => {
      const created = await api.channels.create.mutate(channel)
      toasts.success(t`Channel ${{ name: created.title }} created`)
      onCreated(created.id)
      await refreshChannels()
    },
  })
  return (
    <FormDialog form={form} title={t`Create channel`} confirm={t`Create`} variant="medium" onClose={onClose}>
      <ChannelFields form={form} isNew>
        <RadioField field={form.field('kind')} label={t`Kind`} options={kindOptions} />
        <PeopleField field={form.field('members')} label={t`People`} />
        <GroupsField field={form.field('groups')} label={t`Groups`} />
      </ChannelFields>
    </FormDialog>
  )
}

/** Changes what a channel is called, what it is about, and how long it keeps messages and files. */
export function ChannelEdit({ channel, onClose }: { channel: ChannelView; onClose: () => void }) {
  const toasts = useToasts()
  const { id, name, topic, retentionDays, fileRetentionDays } = channel
  const opened = { id, name: name ?? '', topic, retentionDays, fileRetentionDays }
  const form = useSchemaForm({
    schema: channelUpdate.required(),
    values: opened,
    refusals: { 'name-taken': 'name' },
    send: async (values) => {
      // Somebody else may have changed the other fields meanwhile.
      const changed = Object.entries(values).filter(
        ([field, value]) => value !== opened[field as keyof typeof opened],
      )
      const saved = await api.channels.update.mutate({ id, ...Object.fromEntries(changed) })
      toasts.success(t`${{ name: saved.title }} saved`)
      onClose()
      await refreshChannels()
    },
  })
  return (
    <FormDialog form={form} title={t`Edit ${{ name: channel.title }}`} confirm={t`Save`} onClose={onClose}>
      <ChannelFields form={form} />
    </FormDialog>
  )
}
