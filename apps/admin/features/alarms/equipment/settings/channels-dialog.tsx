'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { useState } from 'react'
import * as z from 'zod'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { refreshSources } from '../use-sources.ts'
import { ChannelsField } from './channels-field.tsx'

const schema = z.object({ channels: z.array(z.string()) })

export function ChannelsDialog({ program, onClose }: { program: ProgramView; onClose: () => void }) {
  // Only the user's own changes are sent, so a channel that someone else adds meanwhile stays.
  const [assigned] = useState(() =>
    program.channels.flatMap(({ id, isUnassigned }) => (isUnassigned ? [] : id)),
  )
  const form = useSchemaForm({
    schema,
    values: { channels: assigned },
    send: async ({ channels }) => {
      const member = { members: [program.id], omitMembers: true }
      try {
        // Adding comes first, so that no alarm is lost while a source moves to another channel.
        for (const id of channels.filter((each) => !assigned.includes(each)))
          await api.channels.addMembers.mutate({ id, ...member })
        for (const { id } of program.channels.filter(
          ({ id }) => assigned.includes(id) && !channels.includes(id),
        ))
          await api.channels.removeMembers.mutate({ id, ...member })
      } finally {
        await refreshSources()
      }
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Channels of ${{ name: program.displayName }}`}
      confirm={t`Save`}
      needsClick
      onClose={onClose}
    >
      <ChannelsField
        field={form.field('channels')}
        label={t`Channels`}
        help={
          form.watch('channels').length === 0
            ? t`Without a channel, its alarms and messages reach nobody.`
            : t`It can access only these channels. A channel that you remove gets no more of its alarms.`
        }
      />
    </FormDialog>
  )
}
