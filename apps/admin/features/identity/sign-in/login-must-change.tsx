'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import * as z from 'zod'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { isRepeated, NewPasswordFields, newPassword, noPassword } from './new-password-fields.tsx'

const schema = z.object(newPassword).refine(...isRepeated)

interface LoginMustChangeProps {
  name: string
  /** The password just used; the node asks for it once more. Null after a passkey. */
  current: string | null
  onDone: () => void
}

/** Somebody whose password was set by another has to choose their own before anything else. */
export function LoginMustChange({ name, current, onDone }: LoginMustChangeProps) {
  const form = useSchemaForm({
    schema,
    values: noPassword,
    refusals: { 'weak-password': 'password' },
    send: async ({ password }) => {
      await api.auth.changePassword.mutate({ ...(current !== null && { current }), next: password })
      onDone()
    },
  })
  return (
    <SchemaForm form={form} submit={t`Save password`} isBlock>
      <Alert variant="info" isInline title={t`Your password was set by someone else`}>
        <Trans>Choose a password that only you know. Saving it signs you in.</Trans>
      </Alert>
      <input type="text" name="username" autoComplete="username" value={name} readOnly hidden />
      <NewPasswordFields field={form.field} unlike={[name]} />
    </SchemaForm>
  )
}
