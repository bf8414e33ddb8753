'use client'

import type { PasswordRules } from '@holdfast/api/contract/password-faults'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, InputGroup, InputGroupItem, TextInput } from '@patternfly/react-core'
import { EyeIcon } from '@patternfly/react-icons/dist/esm/icons/eye-icon'
import { EyeSlashIcon } from '@patternfly/react-icons/dist/esm/icons/eye-slash-icon'
import { useState } from 'react'
import { passwordStrength } from '../../lib/auth/password-strength.ts'
import { midSentence } from '../../lib/format.ts'
import { CustomField, type FieldProps, type Input } from './custom-field.tsx'

interface PasswordOptions {
  label: string
  autoComplete?: 'current-password' | 'new-password'
  /** Of a new password; its strength is shown. */
  rules?: PasswordRules
  isOptional?: boolean
}

/** A password that can be shown while it is typed. */
export function PasswordInput({
  control,
  label,
  value,
  onChange,
  rules,
  isOptional = false,
  autoComplete = rules === undefined ? 'current-password' : 'new-password',
}: Input<string> & PasswordOptions) {
  const [isShown, setIsShown] = useState(false)
  const fieldName = midSentence(label)
  return (
    <>
      <InputGroup>
        <InputGroupItem isFill>
          <TextInput
            {...control}
            type={isShown ? 'text' : 'password'}
            aria-label={label}
            value={value}
            onChange={(_event, text) => onChange(text)}
            isRequired={!isOptional}
            autoComplete={autoComplete}
            spellCheck={false}
          />
        </InputGroupItem>
        <InputGroupItem>
          <Button
            variant="control"
            aria-label={isShown ? t`Hide ${fieldName}` : t`Show ${fieldName}`}
            icon={isShown ? <EyeSlashIcon /> : <EyeIcon />}
            onClick={() => setIsShown((shown) => !shown)}
          />
        </InputGroupItem>
      </InputGroup>
      {/* What the node refused is not praised below. */}
      {rules !== undefined && control.validated === 'default' && (
        <StrengthMeter password={value} rules={rules} />
      )}
    </>
  )
}

export function PasswordField({
  rules,
  autoComplete,
  isOptional,
  ...props
}: FieldProps<string> & PasswordOptions) {
  return (
    <CustomField {...props} isRequired={!isOptional}>
      {(input) => (
        <PasswordInput
          {...input}
          label={props.label}
          rules={rules}
          autoComplete={autoComplete}
          isOptional={isOptional}
        />
      )}
    </CustomField>
  )
}

const strengthWords = {
  empty: t`empty`,
  'too short': t`too short`,
  weak: t`weak`,
  fair: t`fair`,
  strong: t`strong`,
  'very strong': t`very strong`,
}

function StrengthMeter({ password, rules }: { password: string; rules: PasswordRules }) {
  const strength = passwordStrength(password, rules)
  if (strength.score === 0) return null
  return (
    <div className="hf-strength" data-score={strength.score}>
      <div className="hf-strength-bars" aria-hidden="true">
        <span />
        <span />
        <span />
        <span />
      </div>
      <span aria-live="polite">
        <Trans>
          Password is <strong>{ph({ strength: strengthWords[strength.word] })}</strong>.
        </Trans>{' '}
        {strength.advice}
      </span>
    </div>
  )
}
