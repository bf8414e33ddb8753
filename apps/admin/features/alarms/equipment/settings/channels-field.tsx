'use client'

import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { Checklist } from '../../../../components/checklist.tsx'
import { QueryState } from '../../../../components/failures/query-state.tsx'
import { CustomField, type FieldProps } from '../../../../components/forms/custom-field.tsx'
import { trpc } from '../../../../lib/api.ts'

/** Channels to choose from, by id. */
export function ChannelsField(props: FieldProps<string[]>) {
  return (
    <CustomField {...props} role="group">
      {({ value, onChange }) => <ChannelPicker picked={value} onChange={onChange} />}
    </CustomField>
  )
}

function ChannelPicker({
  picked,
  onChange,
}: {
  picked: readonly string[]
  onChange: (picked: string[]) => void
}) {
  const query = useQuery(trpc.channels.listAll.queryOptions({ archived: false, limit: limits.listRows }))
  if (query.data === undefined || query.isError)
    return <QueryState query={query} loading={t`Loading the channels`} />
  const items = query.data.rows.map(({ id, title }) => ({ id, name: title }))
  return <Checklist of={t`channels`} items={items} picked={picked} onChange={onChange} />
}
