'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { useState } from 'react'
import * as z from 'zod'
import { CheckboxField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { useNodes } from '../../../../live/nodes/use-nodes.ts'
import { hasEditableAddresses } from '../addresses.ts'
import { ConnectFlow } from '../connect/connect-flow.tsx'
import { refreshSources } from '../use-sources.ts'
import type { Refusal } from './refusals.ts'

const schema = z.object({ program: z.string(), replaces: z.boolean() })

interface AllowDialogProps {
  refusal: Refusal
  programs: ProgramView[]
  onClose: () => void
}

/** Gives a refused address to new equipment, or to equipment whose address has changed. Both end in a test. */
export function AllowDialog({ refusal: { address, key, nodes }, programs, onClose }: AllowDialogProps) {
  const candidates = programs.filter(
    (each) => hasEditableAddresses(each) && each.status === 'active' && each.tokens.length > 0,
  )
  const [choice, setChoice] = useState<{ program?: ProgramView } | null>(candidates.length > 0 ? null : {})
  const site = useNodes().rows?.find(({ name, kind }) => kind === 'edge' && name === nodes[0])?.name ?? ''
  const form = useSchemaForm({
    schema,
    values: { program: '', replaces: false },
    send: async ({ program, replaces }) => {
      const previous = candidates.find(({ id }) => id === program)?.networks
      if (previous === undefined) return void setChoice({})
      const networks = replaces ? [address] : [...previous, address]
      const changed = await api.tokens.setNetworks.mutate({ program, networks })
      await refreshSources()
      setChoice({ program: changed })
    },
  })
  const chosen = candidates.find(({ id }) => id === form.watch('program'))
  if (choice !== null)
    return <ConnectFlow {...choice} route={{ protocol: key, site }} address={address} onClose={onClose} />
  return (
    <FormDialog
      form={form}
      title={t`Allow ${address}`}
      confirm={chosen ? t`Allow` : t`Continue`}
      onClose={onClose}
    >
      <SelectField
        field={form.field('program')}
        label={t`This address belongs to`}
        options={[
          { value: '', label: t`A new source` },
          ...candidates.map(({ id, displayName }) => ({ value: id, label: displayName })),
        ]}
      />
      {chosen && (
        <CheckboxField
          field={form.field('replaces')}
          label={t`Stop accepting alarms from ${{ addresses: chosen.networks.join(', ') }}`}
        />
      )}
    </FormDialog>
  )
}
