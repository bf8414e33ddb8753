'use client'

import { addCodeInput, codeAppUri, newCodeSecret } from '@holdfast/api/contract/factors'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { QrPlace } from '../../../components/print/qr-code.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { useSession } from '../../../session/use-session.ts'
import { NodeTime } from './node-time.tsx'
import { refreshFactors } from './refresh.ts'

/** Shows a new secret to an app, and takes the app's first code as the sign that it was read. */
export function AddCodeDialog({ onClose }: { onClose: () => void }) {
  const session = useSession()
  const toasts = useToasts()
  const state = useQuery(trpc.setup.state.queryOptions())
  const [secret] = useState(newCodeSecret)
  const form = useSchemaForm({
    schema: addCodeInput,
    values: { name: t`Phone`, secret, code: '' },
    refusals: {
      'wrong-code': ['code', t`The code is incorrect. Check that the app’s clock matches the node’s time.`],
    },
    send: async (value) => {
      await api.factors.addCode.mutate(value)
      onClose()
      toasts.success(
        t`Authenticator app added`,
        t`You now need a code to sign in. Your other sessions have ended.`,
      )
      await refreshFactors()
    },
  })
  const uri = codeAppUri({ facility: state.data?.facility ?? '', person: session.name, secret })
  return (
    <FormDialog
      form={form}
      title={t`Add an authenticator app`}
      confirm={t`Add app`}
      variant="medium"
      isReady={state.data !== undefined}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          Scan this QR code with an authenticator app, such as Aegis, FreeOTP or Google Authenticator. These
          apps work offline.
        </Trans>
      </Content>
      <QrPlace text={uri} label={t`QR code of the secret, which is also shown as text`}>
        <p className="hf-subtle">
          <Trans>Or enter this secret in the app:</Trans>
        </p>
        <CopyableText text={secret.match(/.{4}/g)?.join(' ') ?? secret} label={t`secret`} isWrapped />
      </QrPlace>
      <TextField
        field={form.field('code')}
        label={t`Code from the app`}
        autoComplete="one-time-code"
        isRequired
        isDigits
      />
      <NodeTime />
      <TextField field={form.field('name')} label={t`Phone or app name`} isRequired />
    </FormDialog>
  )
}
