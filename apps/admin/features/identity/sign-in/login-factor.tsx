'use client'

import { type FactorProof, typedFactor } from '@holdfast/api/contract/factors'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Stack } from '@patternfly/react-core'
import { type ReactNode, useEffect, useState } from 'react'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { NodeTime } from '../factors/node-time.tsx'
import { LoginFailure } from './login-failure.tsx'
import { PasskeyButton } from './passkey-button.tsx'
import { useRetryWait } from './use-retry-wait.ts'

/** What the node asks for. */
export type FactorNeeded = 'code-needed' | 'passkey-needed'

interface LoginFactorProps {
  needed: FactorNeeded
  /** Repeats the sign-in with the second factor. */
  send: (factor: FactorProof) => Promise<void>
  onBack: () => void
}

const usual = { 'code-needed': t`Use your authenticator app`, 'passkey-needed': t`Use your passkey` } as const

/** The second step of signing in: what the node asks for, or a code of the recovery kit in its place. */
export function LoginFactor({ needed, send, onBack }: LoginFactorProps) {
  const [isLost, setIsLost] = useState(false)
  const ways = (
    <>
      <Button variant="link" isInline className="hf-center" onClick={() => setIsLost(!isLost)}>
        {isLost ? usual[needed] : t`Use a recovery code`}
      </Button>
      <Button variant="link" isInline className="hf-center" onClick={onBack}>
        <Trans>Back to sign-in</Trans>
      </Button>
    </>
  )
  if (needed === 'passkey-needed' && !isLost)
    return (
      <Stack hasGutter>
        <PasskeyButton variant="primary" send={(passkey) => send({ kind: 'passkey', passkey })}>
          {t`Use your passkey`}
        </PasskeyButton>
        {ways}
      </Stack>
    )
  const kind = isLost ? 'recovery-code' : 'code'
  return <CodeForm key={kind} kind={kind} ways={ways} send={send} />
}

interface CodeFormProps extends Pick<LoginFactorProps, 'send'> {
  kind: 'code' | 'recovery-code'
  ways: ReactNode
}

function CodeForm({ kind, ways, send }: CodeFormProps) {
  const form = useSchemaForm({
    schema: typedFactor,
    values: { kind, code: '' },
    send: async (factor) => {
      await send(factor)
    },
  })
  const { error, setValue, setFocus } = form
  useEffect(() => {
    if (error !== null) setValue('code', '')
    setFocus('code')
  }, [error, setValue, setFocus])
  const waitSeconds = useRetryWait(error)
  const isApp = kind === 'code'
  return (
    <SchemaForm
      form={form}
      submit={t`Sign in`}
      isBlock
      isReady={waitSeconds === 0}
      failure={
        <LoginFailure
          error={error}
          waitSeconds={waitSeconds}
          wrongTitle={t`The code is incorrect or was already used`}
          wrongText={
            isApp
              ? t`Wait for the next code. If that also fails, compare the app’s clock with the node’s time.`
              : t`Each recovery code works once.`
          }
        />
      }
      actions={ways}
    >
      <TextField
        field={form.field('code')}
        label={isApp ? t`Authenticator code` : t`Recovery code`}
        {...(isApp
          ? { isDigits: true }
          : { isCode: true, help: t`16 letters and digits, from your recovery kit.` })}
        autoComplete="one-time-code"
        isRequired
        autoFocus
      />
      {isApp && <NodeTime />}
    </SchemaForm>
  )
}
