'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../../lib/api.ts'
import { addressError, splitAddresses } from '../addresses.ts'
import { refreshSources } from '../use-sources.ts'

export function AddressesDialog({ program, onClose }: { program: ProgramView; onClose: () => void }) {
  const others = useQuery(trpc.tokens.list.queryOptions()).data?.filter(({ id }) => id !== program.id) ?? []
  const form = useSchemaForm({
    schema: z.object({
      networks: z.string().superRefine((text, context) => {
        const message = addressError(text, others)
        if (message !== null) context.addIssue({ code: 'custom', message })
      }),
    }),
    values: { networks: program.networks.join(', ') },
    send: async ({ networks }) => {
      await api.tokens.setNetworks.mutate({ program: program.id, networks: splitAddresses(networks) })
      await refreshSources()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Addresses of ${{ name: program.displayName }}`}
      confirm={t`Save`}
      onClose={onClose}
    >
      <TextField
        field={form.field('networks')}
        label={t`Allowed addresses`}
        help={t`Separate addresses with commas. Alarms from other addresses are refused.`}
        isRequired
      />
    </FormDialog>
  )
}
