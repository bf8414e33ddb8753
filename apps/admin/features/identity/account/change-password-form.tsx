'use client'

import { type Credential, changePasswordInput } from '@holdfast/api/contract/auth'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import * as z from 'zod'
import { useUnsavedChanges } from '../../../components/dialogs/unsaved-changes.ts'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { useSession } from '../../../session/use-session.ts'
import { RenewedKit, useNewKit } from '../recovery/renew-codes.tsx'
import { isRepeated, NewPasswordFields, newPassword, noPassword } from '../sign-in/new-password-fields.tsx'
import { type Answers, CredentialReview } from './credential-review.tsx'

const current = changePasswordInput.shape.current.unwrap()
const schema = z.object({ current, ...newPassword }).refine(...isRepeated)
/** Who has no password shows a passkey instead. */
const firstSchema = z.object({ current: z.string(), ...newPassword }).refine(...isRepeated)
const empty = { current: '', ...noPassword }

/** Changes one's own password; every other session of the person ends, and so does each credential that they do not keep. */
export function ChangePasswordForm() {
  const session = useSession()
  const toasts = useToasts()
  const { hasPassword = true, recoveryCodesLeft = 0 } = useQuery(trpc.factors.mine.queryOptions()).data ?? {}
  const { kit, renew, close } = useNewKit()
  const [credentials, setCredentials] = useState<readonly Credential[]>([])
  const [answers, setAnswers] = useState<Answers>({})
  const areAnswered = (asked: readonly Credential[]) => asked.every(({ id }) => id in answers)
  const form = useSchemaForm({
    schema: hasPassword ? schema : firstSchema,
    values: empty,
    refusals: {
      'wrong-credentials': ['current', t`The current password is incorrect.`],
      'weak-password': 'password',
    },
    send: async ({ current, password }) => {
      const asked = hasPassword ? await api.auth.credentials.query() : []
      setCredentials(asked)
      if (!areAnswered(asked)) return undefined
      const keep = asked.map(({ id }) => id).filter((id) => answers[id])
      await api.auth.changePassword.mutate({ ...(hasPassword && { current, keep }), next: password })
      setCredentials([])
      setAnswers({})
      toasts.success(t`Password changed`, t`Your other sessions have ended.`)
      if (hasPassword && recoveryCodesLeft > 0)
        await renew({ password }).catch((error: unknown) =>
          toasts.failure({
            ...failureOf(error),
            title: t`Your previous recovery codes no longer work`,
            text: t`Create new ones under Recovery codes.`,
          }),
        )
      return empty
    },
  })
  // The browser may fill in the current password by itself.
  useUnsavedChanges(form.formState.dirtyFields.password === true)
  if (kit !== null) return <RenewedKit kit={kit} onDone={close} />
  return (
    <SchemaForm
      form={form}
      submit={hasPassword ? t`Change password` : t`Set password`}
      isReady={areAnswered(credentials)}
    >
      <input type="text" name="username" autoComplete="username" value={session.name} readOnly hidden />
      {hasPassword && <PasswordField field={form.field('current')} label={t`Current password`} />}
      <NewPasswordFields field={form.field} unlike={[session.name, session.displayName]} />
      {credentials.length > 0 && (
        <CredentialReview credentials={credentials} answers={answers} onChange={setAnswers} />
      )}
    </SchemaForm>
  )
}
