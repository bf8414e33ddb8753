'use client'

import type { FacilitySettings } from '@holdfast/api/contract/settings'
import { t } from '@lingui/core/macro'
import { CheckboxField, RadioField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { NumberField } from '../../../components/forms/number-field.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { RetentionField } from '../../messaging/channels/retention-field.tsx'
import { FactorRulesField } from './factor-rules-field.tsx'
import { PagerTextFields } from './pager-text-fields.tsx'
import { RetentionFields } from './retention-fields.tsx'

export interface PolicyFieldsProps {
  field: <Name extends keyof FacilitySettings>(name: Name) => FormField<FacilitySettings[Name]>
  saved: FacilitySettings
}

export function GeneralFields({ field }: PolicyFieldsProps) {
  return (
    <>
      <TextField field={field('facility')} label={t`Facility name`} isRequired />
      <CheckboxField
        field={field('memberChannels')}
        label={t`Members can create channels`}
        description={t`Managers can then also archive their channels, except default channels and those with equipment or programs.`}
      />
    </>
  )
}

export function RetentionPeriodFields({ field, saved }: PolicyFieldsProps) {
  return (
    <>
      <RetentionFields
        days={field('defaultRetentionDays')}
        isDirect={field('directRetention')}
        saved={saved}
      />
      <RetentionField
        field={field('fileRetentionDays')}
        label={t`File retention for all channels`}
        of="files"
        help={t`A channel can set a shorter period.`}
      />
    </>
  )
}

export function FileFields({ field }: PolicyFieldsProps) {
  return (
    <>
      <NumberField
        field={field('largestFileMb')}
        label={t`Maximum file size`}
        unit="MB"
        help={t`0 disables sending files.`}
      />
      <NumberField
        field={field('personFilesGb')}
        label={t`Quota per person`}
        unit="GB"
        help={t`0 means no limit.`}
      />
      <NumberField
        field={field('channelFilesGb')}
        label={t`Quota per channel`}
        unit="GB"
        help={t`0 means no limit.`}
      />
      <NumberField
        field={field('facilityFilesGb')}
        label={t`Total quota`}
        unit="GB"
        help={t`0 means no limit. 10 % of each disk is always reserved for messages.`}
      />
      <TextField
        field={field('refusedFileTypes')}
        label={t`Blocked file types`}
        placeholder="exe bat js"
        help={t`Matched by file extension. File contents are not inspected.`}
      />
      <RadioField
        field={field('uncheckedFiles')}
        label={t`Files too large for the malware scanner`}
        options={[
          { value: 'send', label: t`Send without scanning` },
          {
            value: 'hold',
            label: t`Quarantine for review`,
          },
        ]}
      />
    </>
  )
}

export function ClientFields({ field }: PolicyFieldsProps) {
  return (
    <>
      <CheckboxField
        field={field('browserStorage')}
        label={t`Store messages in browsers`}
        description={t`The chat opens without a connection, and unsent messages survive closing the tab. Turn this off for shared computers: each browser then deletes its stored messages when it next connects.`}
      />
      <PagerTextFields text={field('pagerText')} ackWithoutText={field('pagerAckWithoutText')} />
    </>
  )
}

export function SignInFields({ field }: PolicyFieldsProps) {
  return (
    <>
      <NumberField
        field={field('passwordMinLength')}
        label={t`Minimum password length`}
        unit={t`characters`}
        help={t`Applies to new passwords only.`}
      />
      <NumberField
        field={field('lockoutAttempts')}
        label={t`Lock after`}
        unit={t`wrong passwords in a row`}
        help={t`The first lockout lasts 30 seconds. Each further wrong password doubles it, up to 1 hour. It blocks the address that sent the passwords, but not browsers or devices where the person has signed in before.`}
      />
      <DurationField
        field={field('sessionDays')}
        label={t`Session lifetime`}
        unit="d"
        help={t`Users must sign in again after this time. Lowering it also shortens existing sessions.`}
      />
      <DurationField
        field={field('sessionIdleDays')}
        label={t`Idle session timeout`}
        unit="d"
        help={t`Does not apply to sessions that are bound to an enrolled device.`}
      />
      <DurationField
        field={field('offlineSignInHours')}
        label={t`Offline sign-in lease`}
        unit="h"
        help={t`How long people can sign in at an edge node after its link fails, up to 720 hours. The site learns of no suspensions meanwhile. 0 turns offline sign-in off.`}
      />
    </>
  )
}

export function FactorFields({ field }: PolicyFieldsProps) {
  return (
    <>
      <CheckboxField
        field={field('staffFactor')}
        label={t`Owners and security officers need a second factor for privileged changes`}
        description={t`They have at least 14 days to add one. Their messages and alarms are never affected.`}
      />
      <FactorRulesField
        field={field('factorRules')}
        label={t`Second factor requirement`}
        help={t`If several rules apply to a person, the strictest is used. A passkey also replaces the password.`}
      />
      <DurationField
        field={field('factorGraceDays')}
        label={t`Grace period`}
        unit="d"
        help={t`Starts when the requirement first applies to a person. After that, they must add the factor before they can do anything else.`}
      />
    </>
  )
}

export function DeviceFields({ field }: PolicyFieldsProps) {
  return (
    <>
      <RadioField
        field={field('deviceApproval')}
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
        field={field('deviceRequired')}
        label={t`Only approved devices`}
        description={t`On an unapproved device, people can only enrol it. They cannot read or send messages, or manage the facility. Management stays available until an owner has an approved device.`}
      />
    </>
  )
}

export function ProgramFields({ field }: PolicyFieldsProps) {
  return (
    <>
      <NumberField
        field={field('serviceBudget')}
        label={t`Rate limit for programs`}
        unit={t`times a person’s limit`}
        help={t`Applies to bridges, sensors and imports that have their own account.`}
      />
      <TextField
        field={field('allowedOrigins')}
        label={t`Allowed origins`}
        placeholder="https://wall.kaldvik.internal"
        help={t`Web pages on other servers that may connect with a token, such as a wall display.`}
      />
    </>
  )
}
