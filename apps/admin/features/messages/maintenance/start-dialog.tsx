'use client'
import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { limits } from '@holdfast/api/contract/limits'
import { lineSchema } from '@holdfast/api/contract/names'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { FailureAlert } from '../../../components/failure-alert.tsx'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { HelpLink } from '../../../components/help-link.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDuration } from '../../../lib/format.ts'
import { maintenanceHelp } from '../../../lib/help.ts'
import { usePerform } from '../use-operation.ts'

export interface MaintenanceTarget {
  channel: string
  source?: { id: string; displayName: string } | undefined
  alarmKey?: string | undefined
}

const hourMs = 3_600_000
const durationsMs = [
  ...[0.25, 0.5, 1, 2, 4, 8, 12, 24, 48, 72].map((hours) => hours * hourMs),
  silenceLimits.durationMs,
]

const schema = z
  .object({
    source: z.string(),
    key: z.string().max(limits.alarmKeyLength),
    forMs: z.number(),
    reason: lineSchema(silenceLimits.reasonLength).min(1, t`Enter a reason.`),
  })
  .refine(({ source, key }) => source !== '' || key !== '', {
    path: ['source'],
    message: t`Choose a source or enter an alarm key.`,
  })

export function StartDialog({ channel, onClose, ...given }: MaintenanceTarget & { onClose: () => void }) {
  const perform = usePerform()
  const { data, error } = useQuery(trpc.channels.get.queryOptions({ id: channel }))
  const others = data?.members.filter(({ id, isProgram }) => isProgram && id !== given.source?.id) ?? []
  const sources = [{ id: '', displayName: t`Any source` }, ...(given.source ? [given.source] : []), ...others]
  const form = useSchemaForm({
    schema,
    values: { source: given.source?.id ?? '', key: given.alarmKey ?? '', forMs: hourMs, reason: '' },
    send: async ({ source, key, ...terms }) => {
      await perform({ t: 'silence', channel, ...terms, ...(source && { source }), ...(key && { key }) })
      onClose()
      return undefined
    },
  })
  return (
    <FormDialog form={form} title={t`Start maintenance`} confirm={t`Start maintenance`} onClose={onClose}>
      <p>
        {t`Matching messages in this channel are stored, but notify nobody. A fault that is still active at the end rings.`}{' '}
        <HelpLink section={maintenanceHelp}>{t`Help`}</HelpLink>
      </p>
      <FailureAlert error={error} />
      <SelectField
        field={form.field('source')}
        label={t`Source`}
        options={sources.map(({ id, displayName }) => ({ value: id, label: displayName }))}
      />
      <TextField
        field={form.field('key')}
        label={t`Alarm key`}
        help={t`Leave it empty to silence all messages of the source.`}
      />
      <SelectField
        field={form.field('forMs')}
        label={t`Duration`}
        options={durationsMs.map((value) => ({ value, label: formatDuration(value) }))}
      />
      <TextField field={form.field('reason')} label={t`Reason`} isRequired />
    </FormDialog>
  )
}
