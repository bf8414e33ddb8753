'use client'

import type { ChannelView } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { useToasts } from '../../components/toasts.tsx'
import { api } from '../../lib/api.ts'
import { refreshChannels } from './refresh.ts'

/** Asks before a channel becomes read-only; the way back asks nothing. */
export function ChannelArchive({ channel, onClose }: { channel: ChannelView; onClose: () => void }) {
  const toasts = useToasts()
  return (
    <ConfirmDialog
      title={t`Archive ${{ channel: channel.title }}?`}
      confirm={t`Archive`}
      run={async () => {
        await api.channels.archive.mutate({ id: channel.id })
        toasts.success(t`${{ channel: channel.title }} archived`)
        void refreshChannels()
      }}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          The channel becomes read-only. Members can still read and search it. You can unarchive it at any
          time.
        </Trans>
      </Content>
    </ConfirmDialog>
  )
}
