'use client'

import { type NewToken, pushCaSchema, tokenCreate } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { useState } from 'react'
import * as z from 'zod'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { optional, TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { ChannelsField } from '../settings/channels-field.tsx'
import { NewTokenDialog } from '../settings/new-token.tsx'
import { PushCaField } from '../settings/push-ca-dialog.tsx'
import { refreshSources } from '../use-sources.ts'

const { name, channels, pushTo } = tokenCreate.shape

const schema = z.object({
  name,
  pushTo: z.string().trim().pipe(pushTo.unwrap()),
  channels: channels.element.array().min(1, t`Choose at least one channel.`),
  pushCa: optional(pushCaSchema.optional()),
})
const empty: z.input<typeof schema> = { name: '', pushTo: '', channels: [], pushCa: '' }

/** Adds an outgoing webhook, and shows the token that signs its requests. */
export function OutgoingDialog({ onClose }: { onClose: () => void }) {
  const [made, setMade] = useState<NewToken | null>(null)
  const form = useSchemaForm({
    schema,
    values: empty,
    refusals: { 'name-taken': 'name' },
    send: async (webhook) => {
      setMade(await api.tokens.create.mutate({ ...webhook, can: ['read'] }))
      await refreshSources()
    },
  })
  if (made !== null) return <NewTokenDialog made={made} onClose={onClose} />
  return (
    <FormDialog
      form={form}
      title={t`Add an outgoing webhook`}
      confirm={t`Add`}
      variant="medium"
      onClose={onClose}
    >
      <TextField
        field={form.field('name')}
        label={t`Name`}
        help={t`For example, pager. It appears in the channels’ member lists.`}
        isRequired
        autoFocus
      />
      <TextField
        field={form.field('pushTo')}
        label={t`URL`}
        help={t`Each new message in the channels is posted to this URL as JSON.`}
        placeholder="https://pager.internal/alarms"
        isRequired
      />
      <ChannelsField field={form.field('channels')} label={t`Channels`} isRequired />
      <PushCaField field={form.field('pushCa')} />
    </FormDialog>
  )
}
