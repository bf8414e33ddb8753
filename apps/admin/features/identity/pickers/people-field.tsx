'use client'

import * as z from 'zod'
import { CustomField, type FieldProps } from '../../../components/forms/custom-field.tsx'
import { PersonPicker, type Picked } from './person-picker.tsx'

export const nobody: Picked[] = []

/** People as picked, turned into the ids that the API takes. */
export const pickedPeople = z.array(z.custom<Picked>()).transform((people) => people.map(({ id }) => id))

interface PeopleFieldProps extends FieldProps<Picked[]> {
  isSingle?: boolean
  /** Who is not offered, because they are in already. */
  without?: readonly { id: string }[]
}

export function PeopleField({ isSingle, without = [], ...props }: PeopleFieldProps) {
  return (
    <CustomField {...props}>
      {({ value, onChange }) => (
        <PersonPicker
          label={props.label}
          isSingle={isSingle}
          picked={value}
          onChange={onChange}
          without={new Set(without.map(({ id }) => id))}
        />
      )}
    </CustomField>
  )
}
