'use client'
import { type AlarmPolicyView, alarmPolicyLimits } from '@holdfast/api/contract/alarm-policy'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { plural, t } from '@lingui/core/macro'
import * as z from 'zod'
import { CheckboxField, SelectField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { deadlineSchema } from '../../../components/forms/duration-schema.ts'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { savePolicy } from './use-policy.ts'

const defaultsMs = { delay: 5 * 60_000, clearWithin: 30 * 60_000 }

type Values = { times: number; delay: string; reopens: boolean; clearWithin: string }

/** Hidden fields are not validated. */
const schema = z
  .custom<Values>()
  .transform(({ times, delay, reopens, clearWithin }) => ({
    times,
    delay: times > 0 ? delay : null,
    clearWithin: reopens ? clearWithin : null,
  }))
  .pipe(
    z.object({ times: z.int(), delay: deadlineSchema.nullable(), clearWithin: deadlineSchema.nullable() }),
  )

const repeats = Array.from({ length: alarmPolicyLimits.repeats + 1 }, (_, times) => ({
  value: times,
  label: times === 0 ? t`Never` : plural(times, { one: '# time', other: '# times' }),
}))

export function FollowThroughDialog({ policy, onClose }: { policy: AlarmPolicyView; onClose: () => void }) {
  const form = useSchemaForm({
    schema,
    values: {
      times: policy.repeat?.times ?? 0,
      delay: formatDeadline(policy.repeat?.afterMs ?? defaultsMs.delay),
      reopens: policy.clearWithinMs !== null,
      clearWithin: formatDeadline(policy.clearWithinMs ?? defaultsMs.clearWithin),
    },
    send: async ({ times, delay, clearWithin }) => {
      await savePolicy(policy, {
        repeat: delay === null ? null : { times, afterMs: delay },
        clearWithinMs: clearWithin,
      })
      onClose()
    },
  })
  return (
    <FormDialog form={form} title={t`Follow-through`} confirm={t`Save`} onClose={onClose}>
      <SelectField
        field={form.field('times')}
        label={t`Repeat escalation`}
        help={
          policy.steps.length === 0
            ? t`This channel has no escalation steps yet.`
            : t`The steps start again while the alarm is open.`
        }
        options={repeats}
      />
      {form.watch('times') > 0 && (
        <DurationField field={form.field('delay')} label={t`Delay after the last step`} />
      )}
      <CheckboxField
        field={form.field('reopens')}
        label={t`Ring again if not cleared`}
        description={t`A taken alarm reopens, unless its source sends an all-clear or a member marks it as cleared.`}
      />
      {form.watch('reopens') && <DurationField field={form.field('clearWithin')} label={t`Time to clear`} />}
    </FormDialog>
  )
}
