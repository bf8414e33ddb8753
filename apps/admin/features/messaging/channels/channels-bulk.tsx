import type { ChannelView } from '@holdfast/api/contract/channels'
import { plural, t } from '@lingui/core/macro'
import type { BulkAction } from '../../../components/bulk/bulk.ts'
import { type CsvColumns, csvTime } from '../../../components/tables/export-button.tsx'
import { api } from '../../../lib/api.ts'
import { archiveEffects } from './channel-archive.tsx'

/** Each key is the action's row in the policy table. */
export const channelActions: BulkAction<ChannelView>[] = [
  {
    key: 'channels.archive',
    title: t`Archive`,
    question: (count) => plural(count, { one: 'Archive # channel?', other: 'Archive # channels?' }),
    body: (
      <p>
        {t`Archived channels are read-only. Members can still read and search them.`} {archiveEffects}
      </p>
    ),
    skip: ({ archived }) => (archived ? t`The channel is already archived.` : null),
    run: ({ id }) => api.channels.archive.mutate({ id }),
  },
  {
    key: 'channels.unarchive',
    title: t`Unarchive`,
    question: (count) => plural(count, { one: 'Unarchive # channel?', other: 'Unarchive # channels?' }),
    skip: ({ archived }) => (archived ? null : t`The channel is not archived.`),
    run: ({ id }) => api.channels.unarchive.mutate({ id }),
  },
]

export const channelCsv: CsvColumns<ChannelView> = {
  name: (row) => row.title,
  kind: (row) => row.kind,
  topic: (row) => row.topic,
  members: (row) => row.memberCount,
  archived: (row) => row.archived,
  retentionDays: (row) => row.retentionDays,
  lastMessageAt: (row) => csvTime(row.lastAt),
  id: (row) => row.id,
}
