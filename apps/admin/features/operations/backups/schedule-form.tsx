'use client'

import { type BackupSchedule, type BackupSettings, backupSettingsInput } from '@holdfast/api/contract/backups'
import { t } from '@lingui/core/macro'
import { TextInput } from '@patternfly/react-core'
import { CheckboxField, ChoicesField, RadioField } from '../../../components/forms/choice-field.tsx'
import { DurationInput } from '../../../components/forms/duration-field.tsx'
import { NumberField } from '../../../components/forms/number-field.tsx'
import { EditForm } from '../../../components/forms/schema-form.tsx'
import { type FormField, useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { formatDateTime } from '../../../lib/format.ts'

interface ScheduleFormProps {
  settings: BackupSettings
  /** When the node that serves this page makes the next one. */
  nextAt: number | null
  /** Label of the stick that this machine copies to; null: it has none. */
  stickLabel: string | null
  isReadOnly: boolean
}

/** When backups are made by themselves, by which nodes, and how many are kept. */
export function ScheduleForm({ settings, nextAt, stickLabel, isReadOnly }: ScheduleFormProps) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema: backupSettingsInput.required(),
    values: settings,
    isReadOnly,
    load: async () =>
      (await queryClient.fetchQuery({ ...trpc.backups.status.queryOptions(), staleTime: 0 })).settings,
    send: async (changed) => {
      const saved = await api.backups.configure.mutate(changed)
      void queryClient.invalidateQueries(trpc.backups.status.pathFilter())
      toasts.success(t`Schedule saved`)
      return saved
    },
  })
  return (
    <EditForm form={form}>
      <ScheduleField field={form.field('schedule')} />
      <NumberField
        field={form.field('keep')}
        label={t`Backups to keep`}
        unit={t`per node`}
        help={t`A node’s older backups are deleted after its next backup.`}
      />
      <RadioField
        field={form.field('nodes')}
        label={t`Run on`}
        options={[
          {
            value: 'leader',
            label: t`One node`,
            description: t`The single node, or the cluster leader.`,
          },
          { value: 'all', label: t`Every node` },
        ]}
      />
      <CheckboxField
        field={form.field('files')}
        label={t`Include attached files`}
        description={t`Files use no extra space on the node’s own disk. Without them, a restored node has the messages but not their attachments.`}
      />
      {stickLabel !== null && (
        <CheckboxField
          field={form.field('stick')}
          label={t`Copy each new backup to the USB stick ${stickLabel}`}
          description={t`The stick must have this label and stay plugged in. An alert is raised if it is full or missing.`}
        />
      )}
      {nextAt !== null && (
        <p className="hf-subtle">{t`Next backup on this node: ${{ time: formatDateTime(nextAt) }}.`}</p>
      )}
    </EditForm>
  )
}

function ScheduleField({ field }: { field: FormField<BackupSchedule> }) {
  return (
    <ChoicesField
      field={field}
      label={t`Frequency`}
      choices={({ control, value, onChange }) => [
        {
          key: 'daily',
          label: t`Daily`,
          description: t`Uses the node’s local time. A missed backup runs when the node is back.`,
          isChosen: value.kind === 'daily',
          onChoose: () => onChange({ kind: 'daily', at: '02:30' }),
          body: value.kind === 'daily' && (
            <TextInput
              {...control}
              aria-label={t`Time of day`}
              className="hf-time"
              value={value.at}
              onChange={(_event, at) => onChange({ kind: 'daily', at })}
            />
          ),
        },
        {
          key: 'hours',
          label: t`At an interval`,
          description: t`Counted from the latest backup.`,
          isChosen: value.kind === 'hours',
          onChoose: () => onChange({ kind: 'hours', every: 6 }),
          body: value.kind === 'hours' && (
            <DurationInput
              control={control}
              value={value.every}
              onChange={(every) => onChange({ kind: 'hours', every })}
              unit="h"
              label={t`Hours between backups`}
            />
          ),
        },
        {
          key: 'off',
          label: t`Manual only`,
          isChosen: value.kind === 'off',
          onChoose: () => onChange({ kind: 'off' }),
        },
      ]}
    />
  )
}
