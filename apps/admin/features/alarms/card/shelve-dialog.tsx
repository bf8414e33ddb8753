'use client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { lineSchema } from '@holdfast/api/contract/names'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { formatDuration } from '../../../lib/format.ts'
import { usePerform } from '../../../live/use-operation.ts'
import { AlarmText } from './alarm-text.tsx'
import css from './lists.module.css'

const hourMs = 3_600_000
const durationsMs = [...[0.25, 0.5, 1, 2, 4, 8].map((hours) => hours * hourMs), silenceLimits.shelveMs]

const schema = z.object({
  forMs: z.number(),
  reason: lineSchema(silenceLimits.reasonLength).min(1, t`Enter a reason.`),
})

interface ShelveDialogProps {
  alarm: AlarmView
  shelveKey: string
  onClose: () => void
}

export function ShelveDialog({ alarm, shelveKey, onClose }: ShelveDialogProps) {
  const perform = usePerform()
  const form = useSchemaForm({
    schema,
    values: { forMs: hourMs, reason: '' },
    send: async (terms) => {
      await perform({ t: 'silence', channel: alarm.channel, source: alarm.from, key: shelveKey, ...terms })
      onClose()
    },
  })
  return (
    <FormDialog form={form} title={t`Shelve this fault`} confirm={t`Shelve`} onClose={onClose}>
      <blockquote className={css.quote}>
        <AlarmText alarm={alarm} />
      </blockquote>
      <p>{t`This fault rings nobody while it is shelved, and rings at the end if it is still active. Everyone in the channel sees your name and reason.`}</p>
      <SelectField
        field={form.field('forMs')}
        label={t`Duration`}
        options={durationsMs.map((value) => ({ value, label: formatDuration(value) }))}
      />
      <TextField field={form.field('reason')} label={t`Reason`} isRequired />
    </FormDialog>
  )
}
