'use client'

import { certificateRequest, keyTypes, siteNamesSchema } from '@holdfast/api/contract/certificate'
import { t } from '@lingui/core/macro'
import { Content } from '@patternfly/react-core'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { type DialogProps, KeyTypeField, NamesField, nameList, refreshCertificate } from './fields.tsx'

const schema = certificateRequest.omit({ edge: true }).extend({ names: nameList.pipe(siteNamesSchema) })

export function RequestDialog({ edge, status, onClose }: DialogProps) {
  const form = useSchemaForm({
    schema,
    values: {
      names: (status.request ?? status.certificate)?.names.join(', ') ?? '',
      keyType: keyTypes[0],
      subject: '',
    },
    send: async (value) => {
      await api.certificate.request.mutate({ ...value, edge })
      await refreshCertificate()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Create a certificate signing request`}
      confirm={t`Create request`}
      variant="medium"
      onClose={onClose}
    >
      <Content component="p">{t`Holdfast creates and keeps the private key. The current certificate stays in use until you import the new one.`}</Content>
      <NamesField field={form.field('names')} />
      <KeyTypeField field={form.field('keyType')} />
      <TextField
        field={form.field('subject')}
        label={t`Subject attributes`}
        help={t`Only if your CA requires them, such as O=Kaldvik Harbour, C=NO.`}
      />
    </FormDialog>
  )
}
