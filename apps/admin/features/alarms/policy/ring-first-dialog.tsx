'use client'
import type { AlarmPolicyView } from '@holdfast/api/contract/alarm-policy'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { CheckboxesField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useDutyRoles } from '../../../live/duty/use-duty-roles.ts'
import { savePolicy } from './use-policy.ts'

const schema = z.object({ ringFirst: z.array(z.string()).max(dutyLimits.ringFirst) })

export function RingFirstDialog({ policy, onClose }: { policy: AlarmPolicyView; onClose: () => void }) {
  const { roles, isLoaded, error } = useDutyRoles()
  const form = useSchemaForm({
    schema,
    values: { ringFirst: policy.ringFirst.map(({ id }) => id) },
    send: async (change) => {
      await savePolicy(policy, change)
      onClose()
    },
  })
  return (
    <FormDialog form={form} title={t`Ring first`} confirm={t`Save`} onClose={onClose}>
      <p>{t`An alarm that needs one acknowledgement first rings only the holders who are in this channel. The whole channel rings at the deadline, or earlier if no holder can be rung.`}</p>
      <FailureAlert error={error} />
      {isLoaded && roles.length === 0 ? (
        <p>{t`There are no duty roles yet. Create one on the “Duty” page.`}</p>
      ) : (
        <CheckboxesField
          field={form.field('ringFirst')}
          label={t`Duty roles`}
          options={roles.map(({ id, name }) => ({ value: id, label: name }))}
        />
      )}
    </FormDialog>
  )
}
