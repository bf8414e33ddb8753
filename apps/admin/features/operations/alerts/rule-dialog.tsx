'use client'

import {
  type AlertConfig,
  type AlertRuleView,
  alertLimits,
  alertRule,
  alertRuleDefaults,
  recipientsSchema,
} from '@holdfast/api/contract/alerts'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { CheckboxField, RadioField, SelectField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { deadlineOf } from '../../../components/forms/duration-schema.ts'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { useConfigVersion } from './use-config-version.ts'

export const levelChoices = [
  { value: 'alert', label: t`Alerts only` },
  { value: 'warning', label: t`Warnings and alerts` },
  { value: 'info', label: t`Notices, warnings and alerts` },
] as const

const defaultDeadlineMs = 10 * 60_000
const { recipients } = alertLimits

const addresses = (text: string): string[] => text.split(/[\s,;]+/).filter(Boolean)

const schema = alertRule
  .omit({ target: true, ackWithinMs: true })
  .extend({
    kind: z.enum(['channel', 'mail']),
    channel: z.string(),
    to: z.string(),
    rings: z.boolean(),
    deadline: z.string(),
  })
  .refine(({ kind, channel }) => kind !== 'channel' || channel !== '', {
    path: ['channel'],
    message: t`Choose a channel`,
  })
  .refine(({ kind, to }) => kind !== 'mail' || recipientsSchema.safeParse(addresses(to)).success, {
    path: ['to'],
    message: t`Enter 1 to ${recipients} mail addresses, separated by commas`,
  })
  .transform(({ rings, deadline, ...form }, context) => {
    const ackWithinMs = rings && form.kind === 'channel' ? deadlineOf(deadline, context, ['deadline']) : null
    return ackWithinMs === undefined ? z.NEVER : { ...form, ackWithinMs }
  })

interface RuleDialogProps {
  config: AlertConfig
  /** Null adds a rule. */
  rule: AlertRuleView | null
  onClose: () => void
}

export function RuleDialog({ config, rule, onClose }: RuleDialogProps) {
  const withVersion = useConfigVersion(config.version)
  const values: z.input<typeof schema> = {
    name: rule?.name ?? '',
    minLevel: rule?.minLevel ?? alertRuleDefaults.minLevel,
    delaySeconds: rule?.delaySeconds ?? alertRuleDefaults.delaySeconds,
    rings: rule === null || Boolean(rule.ackWithinMs),
    deadline: formatDeadline(rule?.ackWithinMs ?? defaultDeadlineMs),
    kind: rule?.target.kind ?? 'channel',
    channel: rule?.target.kind === 'channel' ? (rule.target.channel?.id ?? '') : '',
    to: rule?.target.kind === 'mail' ? rule.target.to.join(', ') : '',
  }
  const form = useSchemaForm({
    schema,
    values,
    send: async ({ kind, channel, to, ...facts }) => {
      const target = kind === 'mail' ? { kind, to: addresses(to) } : { kind, channel }
      await withVersion((version) =>
        api.alerts.saveRule.mutate({ version, id: rule?.id, rule: { ...facts, target } }),
      )
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={rule === null ? t`Add rule` : t`Edit rule`}
      confirm={t`Save`}
      onClose={onClose}
    >
      <TextField field={form.field('name')} label={t`Name`} isRequired autoFocus />
      <SelectField field={form.field('minLevel')} label={t`Levels`} options={levelChoices} />
      <RadioField
        field={form.field('kind')}
        label={t`Delivery`}
        options={[
          { value: 'channel', label: t`Post to a channel` },
          {
            value: 'mail',
            label: t`Send mail`,
            ...(config.relay === null && { description: t`Set up the mail relay first.` }),
          },
        ]}
      />
      {form.watch('kind') === 'channel' ? (
        <SelectField
          field={form.field('channel')}
          label={t`Channel`}
          help={t`Channels in which you may post. All members will see the alerts.`}
          options={[
            { value: '', label: t`Choose…` },
            ...config.channels.map(({ id, name }) => ({ value: id, label: name })),
          ]}
        />
      ) : (
        <TextField
          field={form.field('to')}
          label={t`Recipients`}
          help={t`Separate addresses with commas.`}
          isRequired
        />
      )}
      {form.watch('kind') === 'channel' && (
        <>
          <CheckboxField
            field={form.field('rings')}
            label={t`Ring as an alarm`}
            description={t`Each alert rings the members’ pagers until someone acknowledges it or it is resolved.`}
          />
          {form.watch('rings') && (
            <DurationField field={form.field('deadline')} label={t`Acknowledgement deadline`} isRequired />
          )}
        </>
      )}
      <DurationField
        field={form.field('delaySeconds')}
        label={t`Delay`}
        unit="s"
        help={t`Shorter alerts are not sent. The all-clear waits at least as long.`}
      />
    </FormDialog>
  )
}
