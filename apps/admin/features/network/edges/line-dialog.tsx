'use client'

import { type EdgeView, lineHour, lineSettings } from '@holdfast/api/contract/edges'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { CustomField, type FieldProps } from '../../../components/forms/custom-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { NumberInput } from '../../../components/forms/number-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { formatBytes } from '../../../lib/format.ts'
import { refreshEdges } from './refresh.ts'
import { ScopeCost } from './scope-cost.tsx'

const schema = lineHour.extend({ kbits: lineSettings.shape.kbits }).required()

/** What the line to an edge node carries, and may carry. */
export function LineDialog({ edge, onClose }: { edge: EdgeView; onClose: () => void }) {
  const { id, name, line, sent } = edge
  const form = useSchemaForm({
    schema,
    values: { kbits: line.kbits, ...line.hourlyKb },
    send: async ({ kbits, ...hourlyKb }) => {
      await api.edges.line.mutate({ id, line: { kbits, hourlyKb } })
      await refreshEdges()
      onClose()
    },
  })
  return (
    <FormDialog form={form} title={t`Link to ${name}`} confirm={t`Save`} variant="small" onClose={onClose}>
      <Content component="p">
        <Trans>
          Traffic is sent in order of priority. Traffic over an hourly quota is queued until the total of the
          last 60 minutes falls below it. Urgent messages still pass, within their sender’s rate limit.
        </Trans>
      </Content>
      <OptionalNumber
        field={form.field('kbits')}
        label={t`Bandwidth`}
        unit="kbit/s"
        help={t`Leave empty to measure it automatically. Set it if the link cannot sustain its peak speed.`}
      />
      <OptionalNumber field={form.field('text')} label={t`Hourly quota for messages`} unit="KB" />
      <OptionalNumber
        field={form.field('marks')}
        label={t`Hourly quota for receipts and presence`}
        unit="KB"
      />
      <OptionalNumber field={form.field('files')} label={t`Hourly quota for files`} unit="KB" />
      {sent !== null && (
        <Content component="p">
          <Trans>
            Sent to this edge node in the last hour: urgent messages{' '}
            {ph({ urgent: formatBytes(sent.urgent) })}, messages {ph({ text: formatBytes(sent.text) })},
            receipts and presence {ph({ receipts: formatBytes(sent.marks) })}, files{' '}
            {ph({ files: formatBytes(sent.files) })}.
          </Trans>
        </Content>
      )}
      <ScopeCost scope={{ id }} />
    </FormDialog>
  )
}

/** An empty field is no bound. */
function OptionalNumber({ unit, ...props }: FieldProps<number | null> & { unit: string }) {
  return (
    <CustomField {...props}>
      {({ value, onChange, ...input }) => (
        <NumberInput
          {...input}
          value={value ?? Number.NaN}
          onChange={(next) => onChange(Number.isNaN(next) ? null : next)}
          unit={unit}
        />
      )}
    </CustomField>
  )
}
