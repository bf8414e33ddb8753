import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../lib/api.ts'
import { Checklist } from './checklist.tsx'
import { QueryState } from './failures/query-state.tsx'

interface ChannelPickerProps {
  picked: readonly string[]
  onChange: (picked: string[]) => void
}

/** The channels that are not archived, to choose from by ID. */
export function ChannelPicker(props: ChannelPickerProps) {
  const query = useQuery(trpc.channels.listAll.queryOptions({ archived: false, limit: limits.listRows }))
  if (query.data === undefined || query.isError)
    return <QueryState query={query} loading={t`Loading the channels`} />
  const items = query.data.rows.map(({ id, title }) => ({ id, name: title }))
  return <Checklist of={t`channels`} items={items} {...props} />
}
