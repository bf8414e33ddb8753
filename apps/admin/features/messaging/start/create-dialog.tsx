'use client'
import { channelCreateOwn } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { RadioField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { useSession } from '../../../session/use-session.ts'
import { nobody, PeopleField, pickedPeople } from '../../identity/pickers/people-field.tsx'
import { kindOptions } from '../channels/kind-options.ts'
import { refreshChannels } from '../channels/refresh.ts'

const schema = channelCreateOwn.extend({ members: pickedPeople })

export function CreateDialog({
  onOpen,
  onClose,
}: {
  onOpen: (channel: string) => void
  onClose: () => void
}) {
  const { personId } = useSession()
  const form = useSchemaForm({
    schema,
    values: { name: '', kind: 'group', topic: '', members: nobody },
    refusals: { 'name-taken': 'name' },
    send: async (channel) => {
      onOpen((await api.channels.createOwn.mutate(channel)).id)
      await refreshChannels()
    },
  })
  return (
    <FormDialog form={form} title={t`Create channel`} confirm={t`Create`} onClose={onClose}>
      <TextField
        field={form.field('name')}
        label={t`Name`}
        help={t`“North gate” becomes north-gate.`}
        isRequired
        autoFocus
      />
      <TextField field={form.field('topic')} label={t`Topic`} />
      <PeopleField field={form.field('members')} label={t`People`} without={[{ id: personId }]} />
      <RadioField field={form.field('kind')} label={t`Kind`} options={kindOptions} />
    </FormDialog>
  )
}
