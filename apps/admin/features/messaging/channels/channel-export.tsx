'use client'

import type { ExportFormat } from '@holdfast/api/client/export-messages'
import type { ChannelView } from '@holdfast/api/contract/channels'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import * as z from 'zod'
import { RadioField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { downloadText } from '../../../lib/download.ts'

const formats: { value: ExportFormat; label: string; description: string }[] = [
  { value: 'csv', label: 'CSV', description: t`For spreadsheets.` },
  { value: 'jsonl', label: t`JSON Lines`, description: t`For programs.` },
]
const schema = z.object({ format: z.custom<ExportFormat>() })

/** Takes a copy of a channel's messages. */
export function ChannelExport({ channel, onClose }: { channel: ChannelView; onClose: () => void }) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema,
    values: { format: 'csv' as ExportFormat },
    send: async ({ format }) => {
      // It brings what writes tables, which the page does not need otherwise.
      const { exportMessages } = await import('@holdfast/api/client/export-messages')
      const parts: string[] = []
      let messages = 0
      for await (const part of exportMessages(api, { channel: channel.id, format })) {
        parts.push(part.text)
        messages += part.messages
      }
      downloadText(
        `${channel.title}.${format}`,
        parts,
        format === 'csv' ? 'text/csv' : 'application/x-ndjson',
      )
      toasts.success(plural({ count: messages }, { one: '# message exported', other: '# messages exported' }))
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Export ${{ channel: channel.title }}`}
      confirm={t`Export`}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          Exports all messages that you can read in this channel. The export is recorded in the audit log.
        </Trans>
      </Content>
      <RadioField field={form.field('format')} label={t`Format`} options={formats} />
    </FormDialog>
  )
}
