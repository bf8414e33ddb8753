'use client'

import { caEnd, overlapDays } from '@holdfast/api/contract/ca'
import { t } from '@lingui/core/macro'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { refreshCa } from './refresh-ca.ts'

/** When the CA before is of no use any more. */
export function EndCaDialog({ onClose }: { onClose: () => void }) {
  const form = useSchemaForm({
    schema: caEnd,
    values: { days: overlapDays.usual },
    send: async (value) => {
      await api.ca.end.mutate(value)
      await refreshCa()
      onClose()
    },
  })
  return (
    <FormDialog form={form} title={t`Change overlap period`} confirm={t`Change period`} onClose={onClose}>
      <DurationField
        field={form.field('days')}
        label={t`Keep the previous CA for`}
        unit="d"
        help={t`Counted from now. With 0, browsers that do not trust the new CA show a warning immediately.`}
      />
    </FormDialog>
  )
}
