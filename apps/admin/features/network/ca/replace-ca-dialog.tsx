'use client'

import { type CaView, caReplace, overlapDays } from '@holdfast/api/contract/ca'
import { isPublicName } from '@holdfast/api/contract/domain'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import * as z from 'zod'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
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
    <FormDialog
      form={state}
      title={t`Replace the CA`}
      confirm={t`Replace CA`}
      variant="medium"
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          Every computer and phone must trust the new CA. During the overlap period, clients that trust only
          the current CA can still connect, and are listed on this page.
        </Trans>
      </Content>
      <TextField field={state.field('domain')} label={t`Domain`} isRequired />
      <TextField
        field={state.field('publicNames')}
        label={t`Additional host names`}
        help={t`Host names, addresses and networks, separated by commas. Leave empty if no one connects to the nodes over the internet.`}
      />
      <DurationField field={state.field('days')} label={t`Overlap period`} unit="d" />
    </FormDialog>
  )
}
