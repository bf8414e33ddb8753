'use client'
/**
 * Renews a session by a complete sign-in, so that the directory or identity provider vouches for the user again and a copied cookie
 * stops working. The node replaces this browser's previous session, and every tab reconnects (`recheckSession`).
 */
import { loginInput } from '@holdfast/api/contract/auth'
import { t } from '@lingui/core/macro'
import { Content, ModalBody } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { useSession } from '../../../session/use-session.ts'
import { type FactorNeeded, LoginFactor } from './login-factor.tsx'
import { PasskeyButton } from './passkey-button.tsx'
import { ProviderDialog } from './provider/provider-dialog.tsx'
import { signIn, signInWithPasskey, type Typed } from './sign-in.ts'

const title = t`Renew session`
const schema = loginInput.pick({ password: true })

interface SecondStep {
  needed: FactorNeeded
  typed: Typed
}

export function RenewDialog({ onClose }: { onClose: () => void }) {
  const { name } = useSession()
  const providers = useQuery(trpc.auth.me.queryOptions()).data?.providers ?? []
  const hasPasskey = useQuery(trpc.factors.mine.queryOptions()).data?.factors.some(
    ({ kind }) => kind === 'passkey',
  )
  const [second, setSecond] = useState<SecondStep | null>(null)
  const form = useSchemaForm({
    schema,
    values: { password: '' },
    refusals: { 'wrong-credentials': ['password', t`The password is incorrect.`] },
    send: async ({ password }) => {
      try {
        await signIn({ name, password })
        onClose()
      } catch (error) {
        const { code } = failureOf(error)
        if (code !== 'code-needed' && code !== 'passkey-needed') throw error
        setSecond({ needed: code, typed: { name, password } })
      }
    },
  })
  const intro = (
    <Content component="p">{t`Sign in again as ${name}. This page stays open, and keeps your drafts.`}</Content>
  )
  if (providers.includes('oidc') && !providers.includes('ldap'))
    return (
      <ProviderDialog title={title} purpose="renew" onDone={onClose} onClose={onClose}>
        {intro}
      </ProviderDialog>
    )
  if (second !== null)
    return (
      <Dialog title={title} variant="small" onClose={onClose}>
        <ModalBody>
          <LoginFactor
            needed={second.needed}
            send={(factor) => signIn(second.typed, factor).then(onClose)}
            onBack={() => setSecond(null)}
          />
        </ModalBody>
      </Dialog>
    )
  return (
    <FormDialog form={form} title={title} confirm={title} onClose={onClose}>
      {intro}
      <PasswordField field={form.field('password')} label={t`Your password`} />
      {hasPasskey && (
        <PasskeyButton send={(passkey) => signInWithPasskey(passkey).then(onClose)}>
          {t`Use your passkey`}
        </PasskeyButton>
      )}
    </FormDialog>
  )
}
