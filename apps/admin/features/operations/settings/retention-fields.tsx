'use client'

import { retentionDaysSchema } from '@holdfast/api/contract/names'
import type { FacilitySettings } from '@holdfast/api/contract/settings'
import { plural, t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { useField } from '../../../components/forms/custom-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { RetentionField } from '../../messaging/channels/retention-field.tsx'

interface RetentionFieldsProps {
  days: FormField<number | null>
  isDirect: FormField<boolean>
  saved: FacilitySettings
}

/** The facility's retention period, with a preview of the direct messages that an unsaved change would delete. */
export function RetentionFields({ saved, ...fields }: RetentionFieldsProps) {
  const days = useField(fields.days).input.value
  const isDirect = useField(fields.isDirect).input.value
  const isChanged = !saved.directRetention || days !== saved.defaultRetentionDays
  return (
    <>
      <RetentionField field={fields.days} label={t`Message retention for new channels`} />
      <CheckboxField
        field={fields.isDirect}
        label={t`Apply this retention to all direct conversations`}
        description={t`This includes existing conversations. If this is off, each conversation keeps the period that applied when it was started.`}
      />
      {!isDirect && days !== null && (
        <Alert
          isInline
          isLiveRegion
          component="p"
          variant="warning"
          title={t`This retention does not apply to existing direct conversations.`}
        />
      )}
      {isDirect && isChanged && retentionDaysSchema.safeParse(days).success && <Preview days={days} />}
    </>
  )
}

function Preview({ days }: { days: number | null }) {
  const { data, error } = useQuery(
    trpc.settings.previewDirectRetention.queryOptions({ days }, { staleTime: 0 }),
  )
  const props = { isInline: true, isLiveRegion: true, component: 'p' } as const
  if (error) return <Alert {...props} variant="danger" title={failureOf(error).text} />
  if (data === undefined)
    return <Alert {...props} variant="info" title={t`Counting the affected messages…`} />
  const { messages, conversations } = data
  if (messages === 0)
    return (
      <Alert
        {...props}
        variant="info"
        title={t`No message in a direct conversation is old enough to be deleted.`}
      />
    )
  return (
    <Alert
      {...props}
      variant="warning"
      title={plural(messages, {
        one: 'Saving permanently deletes # message.',
        other: 'Saving permanently deletes # messages.',
      })}
    >
      {plural(conversations, {
        one: 'This affects # direct conversation.',
        other: 'This affects # direct conversations.',
      })}
    </Alert>
  )
}
