'use client'

import { t } from '@lingui/core/macro'
import { useEffect, useEffectEvent } from 'react'
import { useController } from 'react-hook-form'
import { CheckboxField, SelectField } from '../../../../components/forms/choice-field.tsx'
import type { FormField } from '../../../../components/forms/use-schema-form.ts'
import { type AckFrom, asksEveryone, deadlineAfter } from './ack-form.ts'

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
  /** The deadline of the source's alarm rule, if it has one. */
  defaultMs?: number | undefined
}

export function AckFromFields({ ackFrom, onShift, chosen, defaultMs }: AckFromFieldsProps) {
  const { field: deadline } = useController({ control: ackFrom.control, name: 'deadline' })
  const fillDeadline = useEffectEvent((choice: AckFrom) => {
    const filled = deadlineAfter(choice, deadline.value, defaultMs)
    if (filled !== deadline.value) deadline.onChange(filled)
  })
  useEffect(() => fillDeadline(chosen), [chosen])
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
