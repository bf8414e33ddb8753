'use client'

import { t } from '@lingui/core/macro'
import { CheckboxField, SelectField } from '../../../../components/forms/choice-field.tsx'
import type { FormField } from '../../../../components/forms/use-schema-form.ts'
import { type AckFrom, asksEveryone } from './ack-form.ts'

const options: { value: AckFrom; label: string }[] = [
  { value: 'any', label: t`Any recipient` },
  { value: 'all', label: t`All recipients` },
  { value: 'eachRole', label: t`One answer from each duty role` },
  { value: 'rollCall', label: t`Roll call` },
]

interface AckFromFieldsProps {
  ackFrom: FormField<AckFrom>
  onShift: FormField<boolean>
  chosen: AckFrom
}

export function AckFromFields({ ackFrom, onShift, chosen }: AckFromFieldsProps) {
  return (
    <>
      <SelectField field={ackFrom} label={t`Acknowledgement from`} options={options} />
      {asksEveryone(chosen) && (
        <CheckboxField
          field={onShift}
          label={t`Ask only those on shift`}
          description={t`Only the members who hold a duty role at the time are asked.`}
        />
      )}
    </>
  )
}
