'use client'

import { certificateSetAcme, keyTypes } from '@holdfast/api/contract/certificate'
import { t } from '@lingui/core/macro'
import { Content } from '@patternfly/react-core'
import { CertificateField } from '../../../components/forms/certificate-field.tsx'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { NumberField } from '../../../components/forms/number-field.tsx'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import { nullIfEmpty, optional, TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { type DialogProps, KeyTypeField, NamesField, nameList, refreshCertificate } from './fields.tsx'
import { useConfirmation } from './use-confirmation.tsx'

const { shape } = certificateSetAcme
const schema = certificateSetAcme.omit({ edge: true, confirm: true }).extend({
  names: nameList.pipe(shape.names),
  httpPort: shape.httpPort.unwrap(),
  ca: nullIfEmpty.pipe(shape.ca.unwrap()),
  email: nullIfEmpty.pipe(shape.email.unwrap()),
  eabKeyId: nullIfEmpty.pipe(shape.eabKeyId.unwrap()),
  eabHmacKey: optional(shape.eabHmacKey),
})

export function AcmeDialog({ edge, status: { acme, certificate }, onClose }: DialogProps) {
  const confirmation = useConfirmation()
  const form = useSchemaForm({
    schema,
    values: {
      directoryUrl: acme?.directoryUrl ?? '',
      ca: acme?.ca ?? '',
      names: (acme ?? certificate)?.names.join(', ') ?? '',
      challenge: acme?.challenge ?? 'http-01',
      httpPort: acme?.httpPort ?? 80,
      keyType: acme?.keyType ?? keyTypes[0],
      email: acme?.email ?? '',
      eabKeyId: acme?.eabKeyId ?? '',
      eabHmacKey: '',
    },
    send: async (value) => {
      await confirmation.send({ ...value, edge }, (input) => api.certificate.setAcme.mutate(input))
      await refreshCertificate()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`ACME settings`}
      confirm={t`Order certificate`}
      variant="medium"
      onClose={onClose}
    >
      <Content component="p">{t`Holdfast orders a certificate from your ACME server, and renews it automatically. By ordering, you accept that server’s terms of service.`}</Content>
      <TextField field={form.field('directoryUrl')} label={t`Directory URL`} isRequired />
      <NamesField field={form.field('names')} />
      <CertificateField field={form.field('ca')} label={t`CA of the ACME server`} />
      <SelectField
        field={form.field('challenge')}
        label={t`Challenge`}
        options={[
          { value: 'http-01', label: t`HTTP-01 (port 80)` },
          { value: 'tls-alpn-01', label: t`TLS-ALPN-01 (port 443)` },
        ]}
      />
      {form.watch('challenge') === 'http-01' && (
        <NumberField
          field={form.field('httpPort')}
          label={t`HTTP port`}
          unit="TCP"
          help={t`Open only during validation. Appliances need port 80; elsewhere, you can forward port 80 to this port.`}
        />
      )}
      <KeyTypeField field={form.field('keyType')} />
      <TextField field={form.field('email')} label={t`Contact email address`} />
      <TextField
        field={form.field('eabKeyId')}
        label={t`Key ID`}
        help={t`Only if the server requires an external account binding (EAB).`}
      />
      {form.watch('eabKeyId') + form.watch('eabHmacKey') !== '' && (
        <PasswordField
          field={form.field('eabHmacKey')}
          label={t`HMAC key`}
          autoComplete="new-password"
          {...(acme?.eabKeyId && { isOptional: true, help: t`Leave empty to keep the saved key.` })}
        />
      )}
      {confirmation.checkbox}
    </FormDialog>
  )
}
