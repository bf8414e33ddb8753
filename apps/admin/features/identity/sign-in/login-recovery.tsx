'use client'

import { recoverInput } from '@holdfast/api/contract/auth'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import * as z from 'zod'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { LoginFailure } from './login-failure.tsx'
import { isRepeated, NewPasswordFields, newPassword, noPassword } from './new-password-fields.tsx'
import { useRetryWait } from './use-retry-wait.ts'

const { name, code } = recoverInput.shape
const schema = z.object({ name, code, ...newPassword }).refine(...isRepeated)

interface LoginRecoveryProps {
  name: string
  onDone: () => void
  onBack: (name: string) => void
}

/** Signing in with a code of the recovery kit, which is used up, and a new password. */
export function LoginRecovery({ name, onDone, onBack }: LoginRecoveryProps) {
  const form = useSchemaForm({
    schema,
    values: { name, code: '', ...noPassword },
    refusals: { 'weak-password': 'password' },
    send: async ({ password, ...typed }) => {
      await api.auth.recover.mutate({ ...typed, newPassword: password, cookie: true })
      onDone()
    },
  })
  const waitSeconds = useRetryWait(form.error)
  return (
    <SchemaForm
      form={form}
      submit={t`Set password and sign in`}
      isBlock
      isReady={waitSeconds === 0}
      failure={
        <LoginFailure
          error={form.error}
          waitSeconds={waitSeconds}
          wrongTitle={t`Incorrect login name or recovery code`}
        />
      }
      actions={
        <Button variant="link" isInline onClick={() => onBack(form.getValues('name'))} className="hf-center">
          <Trans>Back to sign-in</Trans>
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
      <TextField
        field={form.field('code')}
        label={t`Recovery code`}
        help={t`16 letters and digits, such as ABCD-EFGH-JKMN-PQRS. Each code works once.`}
        isRequired
        isCode
      />
      <NewPasswordFields field={form.field} unlike={[form.watch('name')]} />
    </SchemaForm>
  )
}
