'use client'

import { t } from '@lingui/core/macro'
import { ChoicesField } from '../../../components/forms/choice-field.tsx'
import { PasswordInput } from '../../../components/forms/password-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { usePasswordRules } from '../../../session/use-password-rules.ts'

interface PasswordChoiceFieldProps {
  /** Null: one is generated when the form is sent. */
  field: FormField<string | null>
  /** Names that the password should not be made of. */
  unlike: string[]
}

/** A first password: generated, or typed. */
export function PasswordChoiceField({ field, unlike }: PasswordChoiceFieldProps) {
  const rules = usePasswordRules(unlike)
  return (
    <ChoicesField
      field={field}
      label={t`Password`}
      choices={({ control, value, onChange }) => [
        {
          key: 'generated',
          label: t`Generate a password`,
          description: t`It is shown once, after saving.`,
          isChosen: value === null,
          onChoose: () => onChange(null),
        },
        {
          key: 'typed',
          label: t`Enter a password`,
          isChosen: value !== null,
          onChoose: () => onChange(''),
          body: (
            <PasswordInput
              control={control}
              label={t`Initial password`}
              value={value ?? ''}
              onChange={onChange}
              rules={rules}
            />
          ),
        },
      ]}
    />
  )
}
