'use client'

import { addPasskeyInput } from '@holdfast/api/contract/passkeys'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { makePasskey } from '../../../lib/auth/passkeys.ts'
import { describeUserAgent } from '../../../lib/user-agent.ts'
import { refreshFactors } from './refresh.ts'

const schema = addPasskeyInput.pick({ name: true })

/** Lets the browser make a passkey, under a name by which its owner knows it later. */
export function AddPasskeyDialog({ onClose }: { onClose: () => void }) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema,
    values: { name: describeUserAgent(navigator.userAgent) },
    send: async ({ name }) => {
      const passkey = await makePasskey()
      if (passkey === null) return
      const { site } = await api.factors.addPasskey.mutate({ name, passkey })
      onClose()
      toasts.success(
        t`Passkey added`,
        t`You can use it to sign in at ${{ site: site ?? window.location.hostname }}. Your other sessions have ended.`,
      )
      await refreshFactors()
    },
  })
  return (
    <FormDialog form={form} title={t`Add a passkey`} confirm={t`Create passkey`} onClose={onClose}>
      <Content component="p">
        <Trans>
          A passkey is stored on this device, your phone or a security key, and is unlocked with a PIN, your
          fingerprint or your face. It replaces your password and one-time code, and is resistant to phishing.
        </Trans>
      </Content>
      <TextField
        field={form.field('name')}
        label={t`Name`}
        help={t`Helps you identify this passkey later.`}
        isRequired
      />
    </FormDialog>
  )
}
