'use client'

import { type EdgeView, lineClasses, lineHour, lineSettings } from '@holdfast/api/contract/edges'
import { Content } from '@patternfly/react-core'
import { CustomField, type FieldProps } from '../../components/forms/custom-field.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { NumberInput } from '../../components/forms/number-field.tsx'
import { useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { api } from '../../lib/api.ts'
import { formatBytes } from '../../lib/format.ts'
import { refreshEdges } from './refresh.ts'
import { ScopeCost } from './scope-cost.tsx'

const schema = lineHour.extend({ kbits: lineSettings.shape.kbits }).required()
const titles = { urgent: 'urgent messages', text: 'messages', marks: 'marks and presence', files: 'files' }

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
      return undefined
    },
  })
  return (
    <FormDialog form={form} title={`Line to ${name}`} confirm="Save" variant="small" onClose={onClose}>
      <Content component="p">
        The most urgent goes first. Whatever has used up its hour waits for the next one; urgent messages go
        on, within the share of their writer.
      </Content>
      <OptionalNumber
        field={form.field('kbits')}
        label="Speed"
        unit="kbit/s"
        help="Empty: it is found out. Say it for a line that is sometimes quicker than it can stay."
      />
      <OptionalNumber field={form.field('text')} label="Messages in an hour" unit="KB" />
      <OptionalNumber field={form.field('marks')} label="Marks and presence in an hour" unit="KB" />
      <OptionalNumber field={form.field('files')} label="Files in an hour" unit="KB" />
      {sent !== null && (
        <Content component="p">
          Sent to it in the last hour:{' '}
          {lineClasses.map((kind) => `${titles[kind]} ${formatBytes(sent[kind])}`).join(', ')}.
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
