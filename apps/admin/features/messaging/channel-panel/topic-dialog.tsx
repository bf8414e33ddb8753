'use client'
import { type ChannelFacts, channelTopic } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { refreshChannels } from '../channels/refresh.ts'

export function TopicDialog({
  channel: { id, topic },
  onClose,
}: {
  channel: Omit<ChannelFacts, 'head' | 'floor'>
  onClose: () => void
}) {
  const form = useSchemaForm({
    schema: channelTopic,
    values: { id, topic },
    send: async (changed) => {
      await api.channels.setTopic.mutate(changed)
      onClose()
      await refreshChannels()
    },
  })
  return (
    <FormDialog form={form} title={t`Edit topic`} confirm={t`Save`} onClose={onClose}>
      <TextField field={form.field('topic')} label={t`Topic`} autoFocus />
    </FormDialog>
  )
}
