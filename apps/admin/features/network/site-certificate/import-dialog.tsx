'use client'

import { certificateLimits, siteNameSchema } from '@holdfast/api/contract/certificate'
import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import * as z from 'zod'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import { TextAreaField, TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { type DialogProps, nameList, refreshCertificate } from './fields.tsx'
import { FilesField } from './files-field.tsx'
import { useConfirmation } from './use-confirmation.tsx'

const schema = z
  .object({
    files: z
      .custom<File[]>()
      .refine((files) => files.every(({ size }) => size <= certificateLimits.fileBytes), {
        error: () => t`One of the files is too large to be a certificate or key.`,
      }),
    text: z.string().trim().max(certificateLimits.fileBytes),
    passphrase: z.string(),
    names: nameList.pipe(z.array(siteNameSchema)),
  })
  .refine(({ files, text }) => files.length > 0 || text !== '', {
    path: ['files'],
    error: () => t`Add a file, or paste the certificate.`,
  })

async function encode(file: File) {
  const bytes = new Uint8Array(await file.arrayBuffer())
  return { name: file.name, data: btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')) }
}

export function ImportDialog({ edge, status, onClose }: DialogProps) {
  const confirmation = useConfirmation()
  const form = useSchemaForm({
    schema,
    values: { files: [], text: '', passphrase: '', names: '' },
    send: async ({ files, text, passphrase, names }) => {
      const all = text === '' ? files : [...files, new File([text], t`PEM text`)]
      const change = {
        edge,
        files: await Promise.all(all.map(encode)),
        passphrase,
        ...(names.length > 0 && { names }),
      }
      await confirmation.send(change, (input) => api.certificate.import.mutate(input))
      await refreshCertificate()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Import a certificate`}
      confirm={t`Import certificate`}
      variant="medium"
      onClose={onClose}
    >
      {status.acme && (
        <Alert
          variant="warning"
          isInline
          isPlain
          component="p"
          title={t`Importing a certificate turns off automatic renewal.`}
        />
      )}
      <FilesField
        field={form.field('files')}
        label={t`Files`}
        help={t`The certificate, its intermediate CAs and its private key, as PEM, DER, P7B or PFX. After a signing request, no key is needed.`}
      />
      <TextAreaField
        field={form.field('text')}
        label={t`PEM text`}
        help={t`Instead of files, or in addition.`}
        rows={2}
      />
      <PasswordField
        field={form.field('passphrase')}
        label={t`Passphrase of the PFX file or key`}
        autoComplete="new-password"
        isOptional
      />
      <TextField
        field={form.field('names')}
        label={t`Names to serve`}
        help={t`By default, the certificate’s names that the facility’s CA does not serve. Required for a wildcard.`}
      />
      {confirmation.checkbox}
    </FormDialog>
  )
}
