'use client'
import { type DutyCalendar, dutyCreate } from '@holdfast/api/contract/duty'
import { localTimeZone, timeZoneChoices } from '@holdfast/api/contract/time-zone'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { CheckboxField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { changeQuery } from '../../../../lib/navigation/page-query.ts'
import { paths } from '../../../../lib/paths.ts'
import { reloadDuty } from '../../../../live/duty/use-duty-roles.ts'
import { TimeZoneWarning } from '../../../../live/time-zone-warning.tsx'
import { LivePreview } from './preview.tsx'
import { usePlannableChannels } from './use-plannable-channels.ts'

const editSchema = dutyCreate.pick({ name: true, timeZone: true })
const createSchema = editSchema.extend({
  channel: z.string().min(1, t`Choose a channel.`),
  ringFirst: z.boolean(),
})

const zoneOptions = (current: string) => timeZoneChoices(current).map((value) => ({ value, label: value }))

export function CreateDialog({ onClose }: { onClose: () => void }) {
  const channels = usePlannableChannels()
    .map(({ id, name }) => ({ value: id, label: name ?? id }))
    .sort((a, b) => a.label.localeCompare(b.label))
  const form = useSchemaForm({
    schema: createSchema,
    values: { name: '', channel: '', timeZone: localTimeZone(), ringFirst: true },
    refusals: { 'name-taken': 'name', forbidden: 'channel' },
    send: async (role) => {
      const { id } = await api.duty.create.mutate(role)
      await reloadDuty()
      onClose()
      changeQuery(paths.duty(id))
    },
  })
  return (
    <FormDialog form={form} title={t`Create duty role`} confirm={t`Create`} onClose={onClose}>
      <TextField field={form.field('name')} label={t`Name`} placeholder={t`Duty electrician`} autoFocus />
      <SelectField
        field={form.field('channel')}
        label={t`Channel`}
        help={t`Its members can hold the role.`}
        options={[{ value: '', label: '' }, ...channels]}
      />
      <SelectField
        field={form.field('timeZone')}
        label={t`Time zone`}
        options={zoneOptions(localTimeZone())}
      />
      <TimeZoneWarning timeZone={form.watch('timeZone')} />
      <CheckboxField field={form.field('ringFirst')} label={t`The channel’s alarms ring the holder first`} />
    </FormDialog>
  )
}

export function EditDialog({ calendar: { role }, onClose }: { calendar: DutyCalendar; onClose: () => void }) {
  const form = useSchemaForm({
    schema: editSchema,
    values: { name: role.name, timeZone: role.timeZone },
    refusals: { 'name-taken': 'name' },
    send: async ({ name, timeZone }) => {
      // Sending only the edited fields keeps other people's changes.
      const change = { ...(name !== role.name && { name }), ...(timeZone !== role.timeZone && { timeZone }) }
      await api.duty.update.mutate({ role: role.id, ...change }).finally(reloadDuty)
      onClose()
    },
  })
  const timeZone = form.watch('timeZone')
  return (
    <FormDialog form={form} title={t`Edit role`} confirm={t`Save`} onClose={onClose}>
      <TextField field={form.field('name')} label={t`Name`} autoFocus />
      <SelectField
        field={form.field('timeZone')}
        label={t`Time zone`}
        help={t`Shifts keep their times of day in the new zone.`}
        options={zoneOptions(role.timeZone)}
      />
      <TimeZoneWarning timeZone={timeZone} />
      <LivePreview role={role} change={timeZone === role.timeZone ? null : { timeZone }} />
    </FormDialog>
  )
}
