'use client'
import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { limits } from '@holdfast/api/contract/limits'
import { lineSchema } from '@holdfast/api/contract/names'
import { silenceRefusal } from '@holdfast/api/contract/permissions/sources'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { SelectField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { durationSchema } from '../../../components/forms/duration-schema.ts'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { trpc } from '../../../lib/api.ts'
import { maintenanceHelp } from '../../../lib/help.ts'
import { usePerform } from '../../../live/use-operation.ts'
import { useUser } from '../../../session/use-permissions.ts'
import { KeyField } from './key-field.tsx'
import { keyText, parseKeyText } from './key-text.ts'

export interface MaintenanceTarget {
  channel: string
  source?: { id: string; displayName: string } | undefined
  alarmKey?: string | undefined
}

const schema = z
  .object({
    source: z.string(),
    key: z
      .string()
      .refine((text) => parseKeyText(text).length <= limits.alarmKeyLength, t`The alarm key is too long.`),
    forMs: durationSchema(silenceLimits.durationMs),
    reason: lineSchema(silenceLimits.reasonLength).min(1, t`Enter a reason.`),
  })
  .refine(({ source, key }) => source !== '' || key !== '', {
    path: ['key'],
    message: t`Enter an alarm key, or choose a source.`,
  })

type Source = NonNullable<MaintenanceTarget['source']>
type DialogProps = MaintenanceTarget & { onClose: () => void }

/** The form starts again when the sources have loaded, because the first of them is its default. */
export function StartDialog(props: DialogProps) {
  const { data, error, isPending } = useQuery(trpc.channels.get.queryOptions({ id: props.channel }))
  const { source } = props
  const user = useUser()
  // The node does not silence escalations.
  const programs =
    data?.members.filter(
      (each) =>
        each.isProgram &&
        each.id !== source?.id &&
        (!each.isBuiltIn || each.source === 'alerts') &&
        silenceRefusal(user, each) === null,
    ) ?? []
  const sources = source ? [source, ...programs] : programs
  return <StartForm key={String(isPending && !source)} {...props} sources={sources} error={error} />
}

function StartForm({
  channel,
  onClose,
  sources,
  error,
  ...given
}: DialogProps & { sources: Source[]; error: unknown }) {
  const perform = usePerform()
  // The key of a person's message has no source.
  const initial = given.source ?? (given.alarmKey === undefined ? sources[0] : undefined)
  const givenKey = given.alarmKey ?? ''
  const form = useSchemaForm({
    schema,
    values: { source: initial?.id ?? '', key: keyText(givenKey), forMs: '1h', reason: '' },
    send: async ({ source, key: text, ...terms }) => {
      // The original key may itself contain the separator.
      const key = text === keyText(givenKey) ? givenKey : parseKeyText(text)
      await perform({ t: 'silence', channel, ...terms, ...(source && { source }), ...(key && { key }) })
      onClose()
    },
  })
  return (
    <FormDialog form={form} title={t`Start maintenance`} confirm={t`Start maintenance`} onClose={onClose}>
      <p>
        {t`Matching messages in this channel are stored, but notify nobody. At the end, faults that are still active ring, and the messages without an alarm key ring together as one alarm.`}{' '}
        <HelpLink section={maintenanceHelp}>{t`Help`}</HelpLink>
      </p>
      <FailureAlert error={error} />
      <SelectField
        field={form.field('source')}
        label={t`Source`}
        options={[...sources, { id: '', displayName: t`Any source` }].map(({ id, displayName }) => ({
          value: id,
          label: displayName,
        }))}
      />
      <KeyField
        field={form.field('key')}
        channel={channel}
        source={form.watch('source')}
        alarmKey={parseKeyText(form.watch('key'))}
      />
      <DurationField field={form.field('forMs')} label={t`Duration`} />
      <TextField field={form.field('reason')} label={t`Reason`} isRequired />
    </FormDialog>
  )
}
