'use client'

import { terminalCode } from '@holdfast/api/contract/terminals'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Stack } from '@patternfly/react-core'
import { useSearchParams } from 'next/navigation'
import { useState } from 'react'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { EntryFrame } from '../../../components/page/entry-frame.tsx'
import { api } from '../../../lib/api.ts'
import { PasskeyButton } from './passkey-button.tsx'
import { ProviderButton } from './provider/provider-button.tsx'
import { useProviderLabel } from './provider/use-provider-label.ts'

interface Asking {
  code: string
  userAgent: string
  remote: string
}

/** Approves a terminal's request with a passkey or, at `?method=sso`, through the identity provider. */
export function TerminalPage() {
  const isSingleSignOn = useSearchParams().get('method') === 'sso'
  const provider = useProviderLabel() ?? t`single sign-on`
  const [asking, setAsking] = useState<Asking | null>(null)
  const [isDone, setIsDone] = useState(false)
  if (isDone)
    return (
      <EntryFrame title={t`Continue in your terminal`}>
        <Alert variant="success" isInline title={t`Your passkey was accepted`}>
          <Trans>You can close this page.</Trans>
        </Alert>
      </EntryFrame>
    )
  if (asking === null)
    return (
      <EntryFrame
        title={isSingleSignOn ? t`Single sign-on for a terminal` : t`Passkey for a terminal`}
        description={t`Enter the code shown in the terminal.`}
      >
        <CodeForm onFound={setAsking} />
      </EntryFrame>
    )
  const { code, userAgent, remote } = asking
  return (
    <EntryFrame title={t`Is this your terminal?`}>
      <Stack hasGutter>
        <Alert
          variant="warning"
          isInline
          title={
            isSingleSignOn
              ? t`${userAgent} at ${remote} is requesting to sign in as you`
              : t`${userAgent} at ${remote} is requesting your passkey`
          }
        >
          <Trans>
            The terminal will have all your permissions. Continue only if you started this request yourself
            just now. Do not continue if someone sent you the code.
          </Trans>
        </Alert>
        {isSingleSignOn ? (
          <ProviderButton variant="primary" provider={provider} request={{ purpose: 'terminal', code }} />
        ) : (
          <PasskeyButton
            variant="primary"
            send={async (passkey) => {
              await api.terminals.confirm.mutate({ code, passkey })
              setIsDone(true)
            }}
          >
            {t`Use your passkey`}
          </PasskeyButton>
        )}
      </Stack>
    </EntryFrame>
  )
}

function CodeForm({ onFound }: { onFound: (asking: Asking) => void }) {
  const form = useSchemaForm({
    schema: terminalCode,
    values: { code: '' },
    refusals: { 'wrong-code': 'code' },
    send: async ({ code }) => {
      onFound({ code, ...(await api.terminals.about.mutate({ code })) })
    },
  })
  return (
    <SchemaForm form={form} submit={t`Continue`} isBlock>
      <TextField field={form.field('code')} label={t`Code`} isRequired isCode autoFocus />
    </SchemaForm>
  )
}
