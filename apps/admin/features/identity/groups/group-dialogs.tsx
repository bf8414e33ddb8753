'use client'

import { type GroupView, groupCreate, groupUpdate, membersInput } from '@holdfast/api/contract/groups'
import { t } from '@lingui/core/macro'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { type FormField, useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { refreshPeople } from '../../../live/people/refresh.ts'
import { nobody, PeopleField, pickedPeople } from '../pickers/people-field.tsx'

function GroupFields({ name, description }: Record<'name' | 'description', FormField<string | undefined>>) {
  return (
    <>
      <TextField
        field={name}
        label={t`Name`}
        help={t`“Night shift” becomes night-shift.`}
        isRequired
        autoFocus
      />
      <TextField field={description} label={t`Description`} />
    </>
  )
}

interface GroupCreateProps {
  onClose: () => void
  onCreated: (id: string) => void
}

const createSchema = groupCreate.extend({ members: pickedPeople })

export function GroupCreate({ onClose, onCreated }: GroupCreateProps) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema: createSchema,
    values: { name: '', description: '', members: nobody },
    refusals: { 'name-taken': 'name' },
    send: async (group) => {
      const created = await api.groups.create.mutate(group)
      toasts.success(t`Group ${{ name: created.name }} created`)
      onCreated(created.id)
      await refreshPeople()
    },
  })
  return (
    <FormDialog form={form} title={t`Create group`} confirm={t`Create`} onClose={onClose}>
      <GroupFields name={form.field('name')} description={form.field('description')} />
      <PeopleField field={form.field('members')} label={t`People`} />
    </FormDialog>
  )
}

interface GroupDialogProps {
  group: GroupView
  onClose: () => void
}

export function GroupEdit({ group, onClose }: GroupDialogProps) {
  const toasts = useToasts()
  const { id, name, description } = group
  const form = useSchemaForm({
    schema: groupUpdate.required(),
    values: { id, name, description },
    refusals: { 'name-taken': 'name' },
    send: async (changed) => {
      const saved = await api.groups.update.mutate(changed)
      toasts.success(t`${{ name: saved.name }} saved`)
      onClose()
      await refreshPeople()
    },
  })
  return (
    <FormDialog form={form} title={t`Edit ${name}`} confirm={t`Save`} onClose={onClose}>
      <GroupFields name={form.field('name')} description={form.field('description')} />
    </FormDialog>
  )
}

const addSchema = membersInput.extend({ members: pickedPeople.pipe(membersInput.shape.members) })

export function GroupAddMembers({ group, onClose }: GroupDialogProps) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema: addSchema,
    values: { id: group.id, members: nobody },
    send: async (added) => {
      await api.groups.addMembers.mutate({ ...added, omitMembers: true })
      toasts.success(t`People added to ${{ group: group.name }}`)
      onClose()
      await refreshPeople()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Add people to ${{ group: group.name }}`}
      confirm={t`Add`}
      onClose={onClose}
    >
      <PeopleField field={form.field('members')} label={t`People`} without={group.members} />
    </FormDialog>
  )
}
