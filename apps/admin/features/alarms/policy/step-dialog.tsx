'use client'
import {
  type AlarmPolicyView,
  alarmPolicyLimits,
  type EscalationTarget,
} from '@holdfast/api/contract/alarm-policy'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { deadlineSchema } from '../../../components/forms/duration-schema.ts'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { TargetsField } from './targets-field.tsx'
import { savePolicy } from './use-policy.ts'

const defaultDelayMs = 5 * 60_000
const { stepTargets } = alarmPolicyLimits

const schema = z.object({
  delay: deadlineSchema,
  targets: z
    .array(z.custom<EscalationTarget>())
    .min(1, t`Choose at least one person or channel.`)
    .max(stepTargets, t`Choose at most ${stepTargets} people and channels.`),
})

/** Edits the step at `index`, or adds it. */
export function StepDialog(props: { policy: AlarmPolicyView; index: number; onClose: () => void }) {
  const { policy, index, onClose } = props
  const step = policy.steps[index]
  const form = useSchemaForm({
    schema,
    values: { delay: formatDeadline(step?.afterMs || defaultDelayMs), targets: step?.targets ?? [] },
    send: async ({ delay, targets }) => {
      await savePolicy(policy, { steps: policy.steps.toSpliced(index, 1, { afterMs: delay, targets }) })
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Escalation step ${{ number: index + 1 }}`}
      confirm={t`Save`}
      onClose={onClose}
    >
      {index > 0 && <DurationField field={form.field('delay')} label={t`Delay after the previous step`} />}
      <TargetsField field={form.field('targets')} saved={step?.targets ?? []} />
    </FormDialog>
  )
}
