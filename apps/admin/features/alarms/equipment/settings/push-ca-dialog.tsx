'use client'

import { type ProgramView, pushCaSchema } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import type { FieldProps } from '../../../../components/forms/custom-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { optional, TextAreaField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { refreshSources } from '../use-sources.ts'

const schema = z.object({ pushCa: optional(pushCaSchema.optional()) })

export function PushCaField({ field }: Pick<FieldProps<string>, 'field'>) {
  return (
    <TextAreaField
      field={field}
      label={t`CA certificate`}
      help={t`In PEM format. Leave it empty if the receiver’s certificate comes from a public CA or one that the nodes’ operating system trusts.`}
      rows={5}
    />
  )
}

/** Sets or removes the CA that an outgoing webhook trusts. */
export function PushCaDialog({ program, onClose }: { program: ProgramView; onClose: () => void }) {
  const form = useSchemaForm({
    schema,
    values: { pushCa: program.pushCa ?? '' },
    send: async ({ pushCa = null }) => {
      await api.tokens.setPushCa.mutate({ program: program.id, pushCa })
      await refreshSources()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Trusted CA for ${{ name: program.name }}`}
      confirm={t`Save`}
      variant="medium"
      onClose={onClose}
    >
      <PushCaField field={form.field('pushCa')} />
    </FormDialog>
  )
}
