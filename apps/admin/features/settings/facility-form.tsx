'use client'

import { type FacilitySettings, settingsUpdate } from '@holdfast/api/contract/settings'
import { FormSection } from '@patternfly/react-core'
import { CheckboxField, RadioField } from '../../components/forms/choice-field.tsx'
import { NumberField } from '../../components/forms/number-field.tsx'
import { EditForm } from '../../components/forms/schema-form.tsx'
import { TextField } from '../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { useToasts } from '../../components/toasts.tsx'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { RetentionField } from '../channels/retention-field.tsx'
import { FactorRulesField } from './factor-rules-field.tsx'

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
      void queryClient.invalidateQueries(trpc.setup.state.pathFilter())
      toasts.success('The rules are saved', 'They hold from now on, on every node.')
      return saved
    },
  })
  return (
    <EditForm form={form}>
      <FormSection title="Facility" titleElement="h2">
        <TextField field={form.field('facility')} label="Name" isRequired />
      </FormSection>
      <FormSection title="Signing in" titleElement="h2">
        <NumberField
          field={form.field('passwordMinLength')}
          label="Minimum password length"
          unit="characters"
          help="Holds for passwords set from now on."
        />
        <NumberField
          field={form.field('lockoutAttempts')}
          label="Wait after"
          unit="wrong passwords in a row"
          help="The first wait is 30 seconds; each further wrong password doubles it, up to an hour. It holds up the address that guesses, and not where the person has signed in before."
        />
        <NumberField
          field={form.field('sessionDays')}
          label="A session lasts"
          unit="days"
          help="Then everybody signs in again. Fewer days also shorten open sessions."
        />
        <NumberField
          field={form.field('sessionIdleDays')}
          label="An unused session ends after"
          unit="days"
          help="Those of programs with an enrolled device do not."
        />
        <FactorRulesField
          field={form.field('factorRules')}
          label="Besides the password it takes"
          help="Of several rules for a person the strictest counts. A passkey also replaces the password."
        />
        <NumberField
          field={form.field('factorGraceDays')}
          label="Time to add it"
          unit="days"
          help="From when it is asked of somebody. Then nothing else works for them without it."
        />
      </FormSection>
      <FormSection title="Devices" titleElement="h2">
        <RadioField
          field={form.field('deviceApproval')}
          label="A new device"
          options={[
            { value: 'manual', label: 'waits until somebody approves it' },
            {
              value: 'auto',
              label: 'is approved at once',
              description: 'Anyone with a password can then add devices.',
            },
          ]}
        />
        <CheckboxField
          field={form.field('deviceRequired')}
          label="Only approved devices"
          description="On others people can do nothing but enrol them: neither read and send messages, nor manage the facility. As long as no owner has an approved device, managing stays open."
        />
      </FormSection>
      <FormSection title="Messages" titleElement="h2">
        <RetentionField field={form.field('defaultRetentionDays')} label="New channels keep messages" />
        <NumberField
          field={form.field('serviceBudget')}
          label="A service may send"
          unit="times as much as a person"
          help="For bridges, sensors and imports that have an account of their own."
        />
        <TextField
          field={form.field('allowedOrigins')}
          label="Pages of other servers that may come in"
          placeholder="https://wall.kaldvik.internal"
          help="With a token, as for a display on a wall."
        />
      </FormSection>
      <FormSection title="Files" titleElement="h2">
        <NumberField
          field={form.field('largestFileMb')}
          label="A file can have"
          unit="MB"
          help="With 0 nobody can send files."
        />
        <NumberField
          field={form.field('personFilesGb')}
          label="Files of one person"
          unit="GB"
          help="0: no limit."
        />
        <NumberField
          field={form.field('channelFilesGb')}
          label="Files of one channel"
          unit="GB"
          help="0: no limit."
        />
        <NumberField
          field={form.field('facilityFilesGb')}
          label="All files"
          unit="GB"
          help="0: no limit. A tenth of each disk is kept for messages in any case."
        />
        <RetentionField
          field={form.field('fileRetentionDays')}
          label="Every channel keeps files"
          of="files"
          help="A channel can have a shorter time of its own."
        />
        <TextField
          field={form.field('refusedFileTypes')}
          label="Refused types"
          placeholder="exe bat js"
          help="By the end of a file’s name. What is inside is not looked at."
        />
        <RadioField
          field={form.field('uncheckedFiles')}
          label="Files too large for the malware scanner"
          options={[
            { value: 'send', label: 'are sent as all others' },
            {
              value: 'hold',
              label: 'are held back until somebody decides',
            },
          ]}
        />
      </FormSection>
    </EditForm>
  )
}
