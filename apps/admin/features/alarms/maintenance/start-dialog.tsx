'use client'
import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { limits } from '@holdfast/api/contract/limits'
import { lineSchema } from '@holdfast/api/contract/names'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDuration } from '../../../lib/format.ts'
import { maintenanceHelp } from '../../../lib/help.ts'
import { usePerform } from '../../../live/use-operation.ts'
import { keyText, parseKeyText } from './key-text.ts'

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
    key: z
      .string()
      .refine((text) => parseKeyText(text).length <= limits.alarmKeyLength, t`The alarm key is too long.`),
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
  const givenKey = given.alarmKey ?? ''
  const form = useSchemaForm({
    schema,
    values: { source: given.source?.id ?? '', key: keyText(givenKey), forMs: hourMs, reason: '' },
    send: async ({ source, key: text, ...terms }) => {
      // The original key may itself contain the separator.
      const key = text === keyText(givenKey) ? givenKey : parseKeyText(text)
      await perform({ t: 'silence', channel, ...terms, ...(source && { source }), ...(key && { key }) })
      onClose()
      return undefined
    },
  })
  return (
    <FormDialog form={form} title={t`Start maintenance`} confirm={t`Start maintenance`} onClose={onClose}>
      <p>
        {t`Matching messages in this channel are stored, but notify nobody. At the end, faults that are still active ring, and events are listed in 1 alarm that rings once.`}{' '}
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
