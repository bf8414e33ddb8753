'use client'
import { type AlarmPolicyView, alarmTemplate } from '@holdfast/api/contract/alarm-policy'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { prioritySchema } from '@holdfast/api/contract/names'
import { t } from '@lingui/core/macro'
import { Button, TextArea } from '@patternfly/react-core'
import * as z from 'zod'
import { RadioField, SelectField } from '../../../components/forms/choice-field.tsx'
import { CustomField } from '../../../components/forms/custom-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { deadlineSchema } from '../../../components/forms/duration-schema.ts'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { rebased, savePolicy } from './use-policy.ts'

const recipientTerms = {
  all: { from: 'all' },
  onShift: { from: 'all', onShift: true },
  rollCall: { from: 'all', rollCall: true },
  shiftRollCall: { from: 'all', rollCall: true, onShift: true },
  eachRole: { from: 'all', eachRole: true },
  any: { from: 'any' },
} as const
type Recipients = keyof typeof recipientTerms

function recipientsOf({ from, rollCall, eachRole, onShift }: AckRequest): Recipients {
  if (from === 'any') return 'any'
  if (rollCall) return onShift ? 'shiftRollCall' : 'rollCall'
  return eachRole ? 'eachRole' : onShift ? 'onShift' : 'all'
}

const fields = z.object({
  text: alarmTemplate.shape.text,
  deadline: deadlineSchema,
  from: z.custom<Recipients>(),
  priority: prioritySchema,
})
type Values = z.input<typeof fields> & { name: string }

const blank: Values = { name: '', text: '', deadline: '10m', from: 'all', priority: 'urgent' }
const rollCall: Values = {
  ...blank,
  from: 'rollCall',
  name: t`Evacuation roll call`,
  text: t`Evacuate now and go to your assembly point. Answer when you are safe.`,
}

/** Edits the template at `index`, or adds it. */
export function TemplateDialog(props: { policy: AlarmPolicyView; index: number; onClose: () => void }) {
  const { policy, index, onClose } = props
  const saved = policy.templates[index]
  const taken = policy.templates.filter((each) => each !== saved).map(({ name }) => name.toLowerCase())
  const form = useSchemaForm({
    schema: fields.extend({
      name: alarmTemplate.shape.name.refine(
        (name) => !taken.includes(name.toLowerCase()),
        t`This channel already has a template with this name.`,
      ),
    }),
    values: saved
      ? {
          ...saved,
          deadline: formatDeadline(saved.ack.withinMs),
          from: recipientsOf(saved.ack),
        }
      : blank,
    send: async ({ deadline, from, ...rest }) => {
      const template = { ...rest, ack: { withinMs: deadline, ...recipientTerms[from] } }
      const isEdited = ({ name }: { name: string }) => name === saved?.name
      const current = rebased(policy, ({ templates }) => templates.find(isEdited))
      const place = saved ? current.templates.findIndex(isEdited) : current.templates.length
      await savePolicy(current, { templates: current.templates.toSpliced(place, 1, template) })
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={saved ? t`Edit alarm template` : t`New alarm template`}
      confirm={t`Save`}
      onClose={onClose}
    >
      {!saved && (
        <div>
          <Button variant="secondary" onClick={() => form.reset(rollCall, { keepDefaultValues: true })}>
            {t`Use preset: ${{ name: rollCall.name }}`}
          </Button>
        </div>
      )}
      <TextField field={form.field('name')} label={t`Name`} isRequired />
      <CustomField field={form.field('text')} label={t`Message`} isRequired>
        {({ control, value, onChange }) => (
          <TextArea
            {...control}
            dir="auto"
            rows={3}
            resizeOrientation="vertical"
            value={value}
            onChange={(_event, text) => onChange(text)}
          />
        )}
      </CustomField>
      <RadioField
        field={form.field('from')}
        label={t`Acknowledgement from`}
        options={[
          { value: 'all', label: t`Everyone` },
          { value: 'rollCall', label: t`Everyone, as a roll call: “I am safe” or “I need help”` },
          { value: 'onShift', label: t`Everyone on shift` },
          { value: 'shiftRollCall', label: t`Everyone on shift, as a roll call` },
          { value: 'eachRole', label: t`One person from each duty role` },
          { value: 'any', label: t`Any one recipient` },
        ]}
      />
      <DurationField field={form.field('deadline')} label={t`Deadline`} />
      <SelectField
        field={form.field('priority')}
        label={t`Priority`}
        options={[
          { value: 'urgent', label: t`Urgent` },
          { value: 'high', label: t`High` },
          { value: 'normal', label: t`Normal` },
        ]}
      />
    </FormDialog>
  )
}
