'use client'

import { type CertificateStatus, type KeyType, keyTypes } from '@holdfast/api/contract/certificate'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { queryClient, trpc } from '../../../lib/api.ts'

export interface DialogProps {
  /** Undefined: the core. */
  edge: string | undefined
  status: CertificateStatus
  onClose: () => void
}

export const refreshCertificate = () =>
  Promise.all([trpc.certificate, trpc.setup].map((area) => queryClient.invalidateQueries(area.pathFilter())))

export const nameList = z.string().transform((text) => text.split(/[\s,;]+/).filter((name) => name !== ''))

export function NamesField({ field }: { field: FormField<string> }) {
  return (
    <TextField
      field={field}
      label={t`Host names`}
      help={t`Separated by commas. In a cluster, add a name for each node that begins with the node’s name. Pagers and programs that trust only the facility’s CA cannot use these names.`}
      isRequired
    />
  )
}

export function KeyTypeField({ field }: { field: FormField<KeyType | undefined> }) {
  const options = keyTypes.map((value) => ({
    value,
    label: value.replace('-', ' ').replace('p', 'p-').toUpperCase(),
  }))
  return <SelectField field={field} label={t`Key type`} options={options} />
}
