'use client'

import { type LoginResult, loginInput } from '@holdfast/api/contract/auth'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import { useEffect } from 'react'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { failureOf } from '../../../lib/errors.ts'
import type { FactorNeeded } from './login-factor.tsx'
import { LoginFailure } from './login-failure.tsx'
import { signIn, type Typed } from './sign-in.ts'
import { useRetryWait } from './use-retry-wait.ts'

const schema = loginInput.pick({ name: true, password: true })

interface LoginPasswordProps {
  name: string
  /** The password comes along because a change of it asks for the old one. */
  onDone: (result: LoginResult, typed: Typed) => void
  /** Both are right, and a second factor is still to be shown. */
  onFactor: (needed: FactorNeeded, typed: Typed) => void
  onRecover: (name: string) => void
}

/** Signing in with name and password. */
export function LoginPassword({ name, onDone, onFactor, onRecover }: LoginPasswordProps) {
  const form = useSchemaForm({
    schema,
    values: { name, password: '' },
    send: async (typed) => {
      try {
        onDone(await signIn(typed), typed)
      } catch (error) {
        const { code } = failureOf(error)
        if (code !== 'code-needed' && code !== 'passkey-needed') throw error
        onFactor(code, typed)
      }
    },
  })
  const { error, setValue, setFocus } = form
  useEffect(() => {
    if (error === null) return
    setValue('password', '')
    setFocus('password')
  }, [error, setValue, setFocus])
  const waitSeconds = useRetryWait(error)
  return (
    <SchemaForm
      form={form}
      submit={t`Sign in`}
      isBlock
      isReady={waitSeconds === 0}
      failure={<LoginFailure error={error} waitSeconds={waitSeconds} />}
      actions={
        <Button
          variant="link"
          isInline
          onClick={() => onRecover(form.getValues('name'))}
          className="hf-center"
        >
          <Trans>Use a recovery code</Trans>
        </Button>
      }
    >
      <TextField
        field={form.field('name')}
        label={t`Login name`}
        autoComplete="username"
        isRequired
        autoFocus
      />
      <PasswordField field={form.field('password')} label={t`Password`} />
    </SchemaForm>
  )
}
