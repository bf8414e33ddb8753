'use client'

import { proveInput } from '@holdfast/api/contract/auth'
import { type FactorView, typedFactor } from '@holdfast/api/contract/factors'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as z from 'zod'
import { useOnTop } from '../../../../components/dialogs/use-on-top.ts'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { PasswordField } from '../../../../components/forms/password-field.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../../lib/api.ts'
import { showPasskey } from '../../../../lib/auth/passkeys.ts'
import { NodeTime } from '../../factors/node-time.tsx'
import { ProviderDialog } from '../provider/provider-dialog.tsx'

interface ProofProps {
  onClose: (isProven: boolean) => void
  /** Leads to the other way, where there is one. */
  other?: ReactNode
}

/** Asks for the strongest that the person has; who lost it has recovery codes. */
export function Proof({ onClose }: ProofProps) {
  const mine = useQuery(trpc.factors.mine.queryOptions())
  const providers = useQuery(trpc.auth.me.queryOptions()).data?.providers ?? []
  const [isLost, setIsLost] = useState(false)
  if (mine.data === undefined) return null
  const has = (kind: FactorView['kind']) => mine.data.factors.some((factor) => factor.kind === kind)
  if (!has('passkey') && !has('code')) {
    const isDirectory = providers.includes('ldap')
    if (providers.includes('oidc') && !isDirectory) return <ProviderProof onClose={onClose} />
    return <PasswordProof onClose={onClose} isDirectory={isDirectory} />
  }
  const other = (
    <Button variant="link" isInline onClick={() => setIsLost(!isLost)}>
      {isLost ? t`Use your second factor` : t`Use a recovery code`}
    </Button>
  )
  if (isLost) return <CodeProof key="lost" kind="recovery-code" onClose={onClose} other={other} />
  return has('passkey') ? (
    <PasskeyProof onClose={onClose} other={other} />
  ) : (
    <CodeProof kind="code" onClose={onClose} other={other} />
  )
}

function Why({ needs }: { needs: string }) {
  const inside = useOnTop()
  return (
    <div ref={inside}>
      <Content component="p">
        <Trans>This action is privileged or cannot be undone.</Trans> {needs}{' '}
        <Trans>You will not be asked again for 5 minutes.</Trans>
      </Content>
    </div>
  )
}

function PasswordProof({ onClose, isDirectory }: ProofProps & { isDirectory: boolean }) {
  const form = useSchemaForm({
    schema: proveInput.options[0],
    values: { kind: 'password', password: '' },
    // A directory also refuses after a rename or during an outage, which only the node's message explains.
    refusals: { 'wrong-credentials': isDirectory ? 'password' : ['password', t`The password is incorrect.`] },
    send: async (typed) => {
      await api.auth.prove.mutate(typed)
      onClose(true)
    },
  })
  return (
    <FormDialog form={form} title={t`Re-authenticate`} confirm={t`Continue`} onClose={() => onClose(false)}>
      <Why needs={t`Enter your password to continue.`} />
      <PasswordField field={form.field('password')} label={t`Your password`} />
    </FormDialog>
  )
}

function ProviderProof({ onClose }: ProofProps) {
  return (
    <ProviderDialog
      title={t`Re-authenticate`}
      purpose="reauthenticate"
      onDone={() => onClose(true)}
      onClose={() => onClose(false)}
    >
      <Why needs={t`Sign in again at your identity provider to continue.`} />
    </ProviderDialog>
  )
}

function PasskeyProof({ onClose, other }: ProofProps) {
  const form = useSchemaForm({
    schema: z.object({}),
    values: {},
    send: async () => {
      const passkey = await showPasskey()
      if (passkey === null) return
      await api.auth.prove.mutate({ kind: 'passkey', passkey })
      onClose(true)
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Re-authenticate`}
      confirm={t`Use your passkey`}
      onClose={() => onClose(false)}
    >
      <Why needs={t`Use your passkey to continue.`} />
      {other}
    </FormDialog>
  )
}

function CodeProof({ kind, onClose, other }: ProofProps & { kind: 'code' | 'recovery-code' }) {
  const isApp = kind === 'code'
  const form = useSchemaForm({
    schema: typedFactor,
    values: { kind, code: '' },
    refusals: { 'wrong-credentials': ['code', t`The code is incorrect or was already used.`] },
    send: async (typed) => {
      await api.auth.prove.mutate(typed)
      onClose(true)
    },
  })
  return (
    <FormDialog form={form} title={t`Re-authenticate`} confirm={t`Continue`} onClose={() => onClose(false)}>
      <Why
        needs={
          isApp
            ? t`Enter a code from your authenticator app to continue.`
            : t`Enter a recovery code to continue.`
        }
      />
      <TextField
        field={form.field('code')}
        label={isApp ? t`Authenticator code` : t`Recovery code`}
        autoComplete="one-time-code"
        isRequired
        autoFocus
        {...(isApp ? { isDigits: true } : { isCode: true })}
      />
      {isApp && <NodeTime />}
      {other}
    </FormDialog>
  )
}
