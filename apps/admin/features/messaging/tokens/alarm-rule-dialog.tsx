'use client'

import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import type { Priority } from '@holdfast/api/contract/names'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { type FormField, useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { type AlarmPriority, ruleFields, ruleOf, ruleValues } from './alarm-rule-form.ts'
import { refreshTokens } from './refresh.ts'

const schema = ruleFields.transform((form, context) => ({ alarmRule: ruleOf(form, context) }))

export const recipients: { value: AckRequest['from']; label: string }[] = [
  { value: 'any', label: t`Any recipient` },
  { value: 'all', label: t`All recipients` },
]
const thresholds: { value: Priority; label: string }[] = [
  { value: 'normal', label: t`All alarms` },
  { value: 'high', label: t`Alarms with high or urgent priority` },
  { value: 'urgent', label: t`Only urgent alarms` },
]
const alarmPriorities: { value: AlarmPriority; label: string }[] = [
  { value: 'sender', label: t`The sender’s priority` },
  { value: 'urgent', label: t`Urgent` },
]

interface AlarmRuleFieldsProps {
  deadline: FormField<string>
  ackFrom: FormField<AckRequest['from']>
  minPriority: FormField<Priority>
  alarmPriority: FormField<AlarmPriority>
  hasDeadline: boolean
}

export function AlarmRuleFields({
  deadline,
  ackFrom,
  minPriority,
  alarmPriority,
  hasDeadline,
}: AlarmRuleFieldsProps) {
  return (
    <>
      <DurationField
        field={deadline}
        label={t`Acknowledgement deadline`}
        help={t`Input that matches no other rule then rings until it is acknowledged. Leave empty to post ordinary messages.`}
      />
      {hasDeadline && <SelectField field={ackFrom} label={t`Acknowledgement from`} options={recipients} />}
      {hasDeadline && <SelectField field={minPriority} label={t`Applies to`} options={thresholds} />}
      {hasDeadline && (
        <SelectField
          field={alarmPriority}
          label={t`Priority`}
          help={t`An alarm of any priority rings. The priority decides its order and sound.`}
          options={alarmPriorities}
        />
      )}
    </>
  )
}

/** Sets or removes the rule for a source's input that no other rule matches. */
export function AlarmRuleDialog({ program, onClose }: { program: ProgramView; onClose: () => void }) {
  const form = useSchemaForm({
    schema,
    values: ruleValues(program.alarmRule),
    send: async ({ alarmRule }) => {
      await api.tokens.setAlarmRule.mutate({ program: program.id, alarmRule })
      await refreshTokens()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Alarm rule for ${{ name: program.name }}`}
      confirm={t`Save`}
      onClose={onClose}
    >
      <AlarmRuleFields
        deadline={form.field('deadline')}
        ackFrom={form.field('ackFrom')}
        minPriority={form.field('minPriority')}
        alarmPriority={form.field('alarmPriority')}
        hasDeadline={form.watch('deadline') !== ''}
      />
    </FormDialog>
  )
}
