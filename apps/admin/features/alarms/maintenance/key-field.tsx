'use client'
import { faultLimits } from '@holdfast/api/contract/fault-list'
import { isUnknownKey } from '@holdfast/api/contract/key-case'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import type { FieldProps } from '../../../components/forms/custom-field.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { trpc } from '../../../lib/api.ts'

interface KeyFieldProps extends Pick<FieldProps<string>, 'field'> {
  channel: string
  /** Empty: any source. */
  source: string
  /** The key that the form would send. */
  alarmKey: string
}

/** Offers the keys that the source has reported, and accepts any other. */
export function KeyField({ field, channel, source, alarmKey }: KeyFieldProps) {
  const query = { channels: [channel], ...(source && { source }), limit: 0, withKeys: true }
  const keys = useQuery(trpc.alarms.faults.queryOptions(query, { gcTime: 0 })).data?.keys
  const isUnknown = keys !== undefined && keys.length < faultLimits.keys && isUnknownKey(alarmKey, keys)
  return (
    <TextField
      suggestions={keys ?? []}
      field={field}
      label={t`Alarm key`}
      isRequired={source === ''}
      help={
        isUnknown
          ? t`No recent fault has this key. Check it: faults with any other key still ring.`
          : t`An alarm key names one fault, such as pump-3. Choose one that the source has reported, or leave the field empty to put the whole source in maintenance.`
      }
    />
  )
}
