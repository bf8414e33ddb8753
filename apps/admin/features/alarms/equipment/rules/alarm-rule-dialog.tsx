'use client'

import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import type { Priority } from '@holdfast/api/contract/names'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { SelectField } from '../../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../../components/forms/duration-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { refreshSources } from '../use-sources.ts'
import { AckFromFields } from './ack-fields.tsx'
import { ackFields, ackOf, ackValues } from './ack-form.ts'
import { Preview } from './preview.tsx'

const schema = ackFields
  .extend({ minPriority: z.custom<Priority>(), priority: z.enum(['sender', 'urgent']) })
  .transform(({ minPriority, priority, ...form }, context): { alarmRule: DeviceRule | null } => {
    const ack = ackOf(form, context)
    return {
      alarmRule: ack ? { ack, minPriority, ...(priority === 'sender' && { keepsPriority: true }) } : null,
    }
  })

const thresholds: { value: Priority; label: string }[] = [
  { value: 'normal', label: t`All alarms` },
  { value: 'high', label: t`Alarms with high or urgent priority` },
  { value: 'urgent', label: t`Only urgent alarms` },
]
const priorities = [
  { value: 'sender', label: t`The sender’s priority` },
  { value: 'urgent', label: t`Urgent` },
] as const

/** Sets or removes a source's last rule, which decides about the input to which no other rule applies. */
export function AlarmRuleDialog({ view, onClose }: { view: SourceRulesView; onClose: () => void }) {
  const rule = view.alarmRule
  const form = useSchemaForm({
    schema,
    values: {
      ...ackValues(rule?.ack),
      minPriority: rule?.minPriority ?? 'normal',
      priority: rule === null || rule.keepsPriority ? 'sender' : 'urgent',
    },
    send: async ({ alarmRule }) => {
      await api.tokens.setAlarmRule.mutate({ program: view.source.id, alarmRule })
      await refreshSources()
      onClose()
    },
  })
  const current = form.watch()
  return (
    <FormDialog
      form={form}
      title={t`Alarm rule for ${{ name: view.source.displayName }}`}
      confirm={t`Save`}
      variant="medium"
      onClose={onClose}
    >
      <DurationField
        field={form.field('deadline')}
        label={t`Acknowledgement deadline`}
        help={t`Input that matches no other rule then rings until it is acknowledged. Leave empty to post ordinary messages.`}
      />
      {current.deadline !== '' && (
        <>
          <AckFromFields
            ackFrom={form.field('ackFrom')}
            onShift={form.field('onShift')}
            chosen={current.ackFrom}
          />
          <SelectField field={form.field('minPriority')} label={t`Applies to`} options={thresholds} />
          <SelectField
            field={form.field('priority')}
            label={t`Priority`}
            help={t`An alarm of any priority rings. The priority decides its order and sound.`}
            options={priorities}
          />
        </>
      )}
      <Preview view={view} change={schema.safeParse(current).data ?? null} />
    </FormDialog>
  )
}
