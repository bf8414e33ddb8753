'use client'

import { type AlertConfig, mailRelay, mailRelaySet } from '@holdfast/api/contract/alerts'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { CustomField } from '../../../components/forms/custom-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { NumberField } from '../../../components/forms/number-field.tsx'
import { PasswordInput } from '../../../components/forms/password-field.tsx'
import { nullIfEmpty, TextAreaField, TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { useConfigVersion } from './use-config-version.ts'

const schema = mailRelay.extend({
  ca: nullIfEmpty.pipe(mailRelay.shape.ca),
  user: nullIfEmpty.pipe(mailRelay.shape.user),
  password: z
    .string()
    .transform((text) => text || undefined)
    .pipe(mailRelaySet.shape.password),
})

export function RelayDialog({
  config: { relay, version },
  onClose,
}: {
  config: AlertConfig
  onClose: () => void
}) {
  const withVersion = useConfigVersion(version)
  const values: z.input<typeof schema> = {
    host: relay?.host ?? '',
    port: relay?.port ?? 587,
    security: relay?.security ?? 'starttls',
    from: relay?.from ?? '',
    ca: relay?.ca ?? '',
    user: relay?.user ?? '',
    password: '',
  }
  const form = useSchemaForm({
    schema,
    values,
    send: async ({ password, ...changed }) => {
      await withVersion((at) => api.alerts.setRelay.mutate({ version: at, relay: changed, password }))
      onClose()
    },
  })
  return (
    <FormDialog form={form} title={t`Mail relay`} confirm={t`Save`} onClose={onClose}>
      <TextField field={form.field('host')} label={t`SMTP server`} isRequired autoFocus />
      <SelectField
        field={form.field('security')}
        label={t`Encryption`}
        options={[
          { value: 'starttls', label: t`STARTTLS (usually port 587)` },
          { value: 'tls', label: t`TLS (usually port 465)` },
          { value: 'none', label: t`None (usually port 25)` },
        ]}
      />
      <NumberField field={form.field('port')} label={t`Port`} unit="TCP" />
      <TextField field={form.field('from')} label={t`Sender address`} isRequired />
      <TextField
        field={form.field('user')}
        label={t`User name`}
        help={t`Leave empty if the server needs no sign-in.`}
      />
      <CustomField
        field={form.field('password')}
        label={t`Password`}
        {...(relay?.user && { help: t`Enter it again unless only the sender address changes.` })}
      >
        {(input) => <PasswordInput {...input} label={t`Password`} autoComplete="new-password" />}
      </CustomField>
      <TextAreaField
        field={form.field('ca')}
        label={t`CA certificate`}
        help={t`In PEM format, if the server’s certificate is from a private CA.`}
        rows={3}
      />
    </FormDialog>
  )
}
