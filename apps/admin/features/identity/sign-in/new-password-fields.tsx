'use client'

import { passwordSchema } from '@holdfast/api/contract/names'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { usePasswordRules } from '../../../session/use-password-rules.ts'

interface NewPassword {
  password: string
  repeated: string
}

/** Fields of a new password. What the facility asks of it is for the node to say. */
export const newPassword = { password: passwordSchema, repeated: z.string() }
export const noPassword: NewPassword = { password: '', repeated: '' }

/** For `refine` of the schema that has these fields. */
export const isRepeated: [(value: NewPassword) => boolean, { path: string[]; message: string }] = [
  ({ password, repeated }) => password === repeated,
  { path: ['repeated'], message: t`The passwords do not match.` },
]

interface NewPasswordFieldsProps {
  field: (name: keyof NewPassword) => FormField<string>
  label?: string
  /** Names that the password should not be made of. */
  unlike: readonly string[]
}

/** A new password with its strength, and once more against slips. */
export function NewPasswordFields({ field, label = t`New password`, unlike }: NewPasswordFieldsProps) {
  const rules = usePasswordRules(unlike)
  return (
    <>
      <PasswordField
        field={field('password')}
        label={label}
        help={t`At least ${{ minLength: rules.minLength }} characters. A phrase of 4 random words is strong and easy to remember.`}
        rules={rules}
      />
      <PasswordField field={field('repeated')} label={t`Confirm password`} autoComplete="new-password" />
    </>
  )
}
