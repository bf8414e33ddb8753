'use client'

import type { NewToken } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { useState } from 'react'
import { RadioField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { ChannelsField } from '../settings/channels-field.tsx'
import { HeartbeatField } from '../settings/heartbeat.tsx'
import { NewTokenDialog } from '../settings/new-token.tsx'
import { refreshSources } from '../use-sources.ts'
import { lives, noToken, purposes, tokenForm } from './token-form.ts'

const purposeOptions = Object.entries(purposes).map(([value, look]) => ({
  value: value as keyof typeof purposes,
  ...look,
}))

/** Adds a script, bot or display, and shows its token. Equipment has its own flow in `connect`. */
export function TokenDialog({ onClose }: { onClose: () => void }) {
  const [made, setMade] = useState<NewToken | null>(null)
  const form = useSchemaForm({
    schema: tokenForm,
    values: noToken,
    refusals: { 'name-taken': 'name' },
    send: async (program) => {
      setMade(await api.tokens.create.mutate(program))
      await refreshSources()
    },
  })
  if (made !== null) return <NewTokenDialog made={made} onClose={onClose} />
  return (
    <FormDialog
      form={form}
      title={t`Add a program`}
      confirm={t`Create token`}
      variant="medium"
      onClose={onClose}
    >
      <TextField
        field={form.field('name')}
        label={t`Name`}
        help={t`For example, pump-station. It appears beside the program’s messages and cannot be reused later.`}
        isRequired
        autoFocus
      />
      <TextField
        field={form.field('displayName')}
        label={t`Display name`}
        help={t`The name that people see. Leave empty to use the name above.`}
      />
      <RadioField field={form.field('purpose')} label={t`Permissions`} options={purposeOptions} />
      <ChannelsField
        field={form.field('channels')}
        label={t`Channels`}
        help={t`The program becomes a member of these channels and cannot access any others.`}
        isRequired
      />
      <TextField
        field={form.field('networks')}
        label={t`Allowed addresses`}
        help={t`IP addresses and networks, such as 10.0.1.0/24. Leave empty to allow any address.`}
      />
      {form.watch('purpose') !== 'read' && <HeartbeatField field={form.field('interval')} />}
      <SelectField field={form.field('days')} label={t`Token lifetime`} options={lives} />
    </FormDialog>
  )
}
