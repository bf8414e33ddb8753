'use client'

import { type FacilitySettings, settingsUpdate } from '@holdfast/api/contract/settings'
import { t } from '@lingui/core/macro'
import { FormSection } from '@patternfly/react-core'
import { CheckboxField, RadioField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { NumberField } from '../../../components/forms/number-field.tsx'
import { EditForm } from '../../../components/forms/schema-form.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { RetentionField } from '../../messaging/channels/retention-field.tsx'
import { FactorRulesField } from './factor-rules-field.tsx'
import { PagerTextFields } from './pager-text-fields.tsx'
import { RetentionFields } from './retention-fields.tsx'

const schema = settingsUpdate.required()

interface FacilityFormProps {
  settings: FacilitySettings
  isReadOnly: boolean
}

/** Name, sign-in, devices and messages: saved together, refused when somebody else saved meanwhile. */
export function FacilityForm({ settings, isReadOnly }: FacilityFormProps) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema,
    values: settings,
    isReadOnly,
    load: () => queryClient.fetchQuery({ ...trpc.settings.get.queryOptions(), staleTime: 0 }),
    send: async (changed) => {
      const saved = await api.settings.update.mutate(changed)
      queryClient.setQueryData(trpc.settings.get.queryKey(), saved)
      toasts.success(t`Facility policy saved`, t`It now applies on every node.`)
      return saved
    },
  })
  return (
    <EditForm form={form}>
      <FormSection title={t`Facility`} titleElement="h2">
        <TextField field={form.field('facility')} label={t`Name`} isRequired />
      </FormSection>
      <FormSection title={t`Sign-in`} titleElement="h2">
        <NumberField
          field={form.field('passwordMinLength')}
          label={t`Minimum password length`}
          unit={t`characters`}
          help={t`Applies to new passwords only.`}
        />
        <NumberField
          field={form.field('lockoutAttempts')}
          label={t`Lock after`}
          unit={t`wrong passwords in a row`}
          help={t`The first lockout lasts 30 seconds. Each further wrong password doubles it, up to 1 hour. It blocks the address that sent the passwords, but not browsers or devices where the person has signed in before.`}
        />
        <DurationField
          field={form.field('sessionDays')}
          label={t`Session lifetime`}
          unit="d"
          help={t`Users must sign in again after this time. Lowering it also shortens existing sessions.`}
        />
        <DurationField
          field={form.field('sessionIdleDays')}
          label={t`Idle session timeout`}
          unit="d"
          help={t`Does not apply to sessions that are bound to an enrolled device.`}
        />
        <DurationField
          field={form.field('offlineSignInHours')}
          label={t`Offline sign-in lease`}
          unit="h"
          help={t`How long people can sign in at an edge node after its link fails, up to 720 hours. The site learns of no suspensions meanwhile. 0 turns offline sign-in off.`}
        />
        <FactorRulesField
          field={form.field('factorRules')}
          label={t`Second factor requirement`}
          help={t`If several rules apply to a person, the strictest is used. A passkey also replaces the password.`}
        />
        <DurationField
          field={form.field('factorGraceDays')}
          label={t`Grace period`}
          unit="d"
          help={t`Starts when the requirement first applies to a person. After that, they must add the factor before they can do anything else.`}
        />
      </FormSection>
      <FormSection title={t`Devices`} titleElement="h2">
        <RadioField
          field={form.field('deviceApproval')}
          label={t`New devices`}
          options={[
            { value: 'manual', label: t`Require approval` },
            {
              value: 'auto',
              label: t`Approve automatically`,
              description: t`Anyone with a password can then add devices.`,
            },
          ]}
        />
        <CheckboxField
          field={form.field('deviceRequired')}
          label={t`Only approved devices`}
          description={t`On an unapproved device, people can only enrol it. They cannot read or send messages, or manage the facility. Management stays available until an owner has an approved device.`}
        />
      </FormSection>
      <FormSection title={t`Messages`} titleElement="h2">
        <RetentionFields
          days={form.field('defaultRetentionDays')}
          isDirect={form.field('directRetention')}
          saved={settings}
        />
        <CheckboxField
          field={form.field('memberChannels')}
          label={t`Members can create channels`}
          description={t`Managers can then also archive their channels, except default channels and those with equipment or programs.`}
        />
        <CheckboxField
          field={form.field('browserStorage')}
          label={t`Store messages in browsers`}
          description={t`The chat opens without a connection, and unsent messages survive closing the tab. Turn this off for shared computers: each browser then deletes its stored messages when it next connects.`}
        />
        <PagerTextFields text={form.field('pagerText')} ackWithoutText={form.field('pagerAckWithoutText')} />
        <NumberField
          field={form.field('serviceBudget')}
          label={t`Rate limit for programs`}
          unit={t`times a person’s limit`}
          help={t`Applies to bridges, sensors and imports that have their own account.`}
        />
        <TextField
          field={form.field('allowedOrigins')}
          label={t`Allowed origins`}
          placeholder="https://wall.kaldvik.internal"
          help={t`Web pages on other servers that may connect with a token, such as a wall display.`}
        />
      </FormSection>
      <FormSection title={t`Files`} titleElement="h2">
        <NumberField
          field={form.field('largestFileMb')}
          label={t`Maximum file size`}
          unit="MB"
          help={t`0 disables sending files.`}
        />
        <NumberField
          field={form.field('personFilesGb')}
          label={t`Quota per person`}
          unit="GB"
          help={t`0 means no limit.`}
        />
        <NumberField
          field={form.field('channelFilesGb')}
          label={t`Quota per channel`}
          unit="GB"
          help={t`0 means no limit.`}
        />
        <NumberField
          field={form.field('facilityFilesGb')}
          label={t`Total quota`}
          unit="GB"
          help={t`0 means no limit. 10 % of each disk is always reserved for messages.`}
        />
        <RetentionField
          field={form.field('fileRetentionDays')}
          label={t`File retention for all channels`}
          of="files"
          help={t`A channel can set a shorter period.`}
        />
        <TextField
          field={form.field('refusedFileTypes')}
          label={t`Blocked file types`}
          placeholder="exe bat js"
          help={t`Matched by file extension. File contents are not inspected.`}
        />
        <RadioField
          field={form.field('uncheckedFiles')}
          label={t`Files too large for the malware scanner`}
          options={[
            { value: 'send', label: t`Send without scanning` },
            {
              value: 'hold',
              label: t`Quarantine for review`,
            },
          ]}
        />
      </FormSection>
    </EditForm>
  )
}
