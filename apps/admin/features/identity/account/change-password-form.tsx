'use client'

import { changePasswordInput } from '@holdfast/api/contract/auth'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { useUnsavedChanges } from '../../../components/dialogs/unsaved-changes.ts'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { useSession } from '../../../session/use-session.ts'
import { isRepeated, NewPasswordFields, newPassword, noPassword } from '../sign-in/new-password-fields.tsx'

const current = changePasswordInput.shape.current.unwrap()
const schema = z.object({ current, ...newPassword }).refine(...isRepeated)
/** Who has no password shows a passkey instead. */
const firstSchema = z.object({ current: z.string(), ...newPassword }).refine(...isRepeated)
const empty = { current: '', ...noPassword }

/** Changes one's own password; every other session of the person ends. */
export function ChangePasswordForm() {
  const session = useSession()
  const toasts = useToasts()
  const { hasPassword = true } = useQuery(trpc.factors.mine.queryOptions()).data ?? {}
  const form = useSchemaForm({
    schema: hasPassword ? schema : firstSchema,
    values: empty,
    refusals: {
      'wrong-credentials': ['current', t`The current password is incorrect.`],
      'weak-password': 'password',
    },
    send: async ({ current, password }) => {
      await api.auth.changePassword.mutate({ ...(hasPassword && { current }), next: password })
      toasts.success(
        t`Password changed`,
        t`Your other sessions have ended. Your second factors and recovery codes remain valid: if someone else knew the old password, check your factors and create new recovery codes.`,
      )
      return empty
    },
  })
  // The browser may fill in the current password by itself.
  useUnsavedChanges(form.formState.dirtyFields.password === true)
  return (
    <SchemaForm form={form} submit={hasPassword ? t`Change password` : t`Set password`}>
      <input type="text" name="username" autoComplete="username" value={session.name} readOnly hidden />
      {hasPassword && <PasswordField field={form.field('current')} label={t`Current password`} />}
      <NewPasswordFields field={form.field} unlike={[session.name, session.displayName]} />
    </SchemaForm>
  )
}
