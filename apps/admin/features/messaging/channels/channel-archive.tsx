'use client'

import type { ChannelView } from '@holdfast/api/contract/channels'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, trpc } from '../../../lib/api.ts'

export const archiveEffects = t`Open alarms are cancelled permanently. Equipment, programs and escalations cannot post in an archived channel.`

/** Asks before a channel becomes read-only; the way back asks nothing. */
export function ChannelArchive({
  channel,
  onClose,
}: {
  channel: Omit<ChannelView, 'head' | 'floor' | 'lastAt'>
  onClose: () => void
}) {
  const toasts = useToasts()
  const alarms = useQuery(
    trpc.alarms.list.queryOptions(
      { channel: channel.id, limit: 1 },
      { enabled: channel.joined, staleTime: 0 },
    ),
  )
  const count = alarms.data?.total ?? 0
  return (
    <ConfirmDialog
      title={t`Archive ${{ channel: channel.title }}?`}
      confirm={t`Archive`}
      run={async () => {
        await api.channels.setArchived.mutate({ id: channel.id, archived: true })
        toasts.success(t`${{ channel: channel.title }} archived`)
      }}
      onClose={onClose}
    >
      <p>
        <Trans>
          The channel becomes read-only. Members can still read and search it. You can unarchive it at any
          time.
        </Trans>
      </p>
      <p>{archiveEffects}</p>
      {count > 0 && (
        <Alert
          isInline
          isPlain
          isLiveRegion
          variant="warning"
          component="p"
          title={plural(count, {
            one: 'This channel has # open alarm.',
            other: 'This channel has # open alarms.',
          })}
        />
      )}
    </ConfirmDialog>
  )
}
