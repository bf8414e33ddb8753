'use client'

import { type CaView, caReplace, overlapDays } from '@holdfast/api/contract/ca'
import { isPublicName } from '@holdfast/api/contract/domain'
import { Content } from '@patternfly/react-core'
import * as z from 'zod'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { NumberField } from '../../components/forms/number-field.tsx'
import { TextField } from '../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { api } from '../../lib/api.ts'
import { publicNamesText } from '../trust/public-names.ts'
import { refreshCa } from './refresh-ca.ts'

const form = z.object({
  domain: caReplace.shape.domain,
  publicNames: publicNamesText,
  days: caReplace.shape.days.unwrap(),
})

/** Another domain, or other names on the internet, need another CA. */
export function ReplaceCaDialog({ present, onClose }: { present: CaView; onClose: () => void }) {
  const state = useSchemaForm({
    schema: form,
    values: {
      domain: present.domain ?? '',
      publicNames: present.publicNames?.filter(isPublicName).join(', ') ?? '',
      days: overlapDays.usual,
    },
    send: async (value) => {
      await api.ca.replace.mutate(value)
      await refreshCa()
      onClose()
    },
  })
  return (
    <FormDialog form={state} title="Replace the CA" confirm="Replace it" variant="medium" onClose={onClose}>
      <Content component="p">
        Every computer and phone has to trust the new CA. Until the end that you choose, those that know only
        the present one are served too, and you see who they are.
      </Content>
      <TextField field={state.field('domain')} label="Domain" isRequired />
      <TextField
        field={state.field('publicNames')}
        label="Names on the internet"
        help="Names, addresses and networks, with commas between them. Leave it empty if nobody reaches the nodes over the internet."
      />
      <NumberField field={state.field('days')} label="The present CA stays good for" unit="days" />
    </FormDialog>
  )
}
