'use client'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { Content } from '@patternfly/react-core'
import { SignOutAltIcon } from '@patternfly/react-icons/dist/esm/icons/sign-out-alt-icon'
import { useState } from 'react'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { useSession } from '../session/use-session.ts'
import { ToolButton } from './tool-button.tsx'

/** Leaves a channel; nothing where one is by a group, or for two people alone. */
export function LeaveButton({ detail, onLeft }: { detail: ChannelDetail; onLeft: () => void }) {
  const { personId } = useSession()
  const [isAsking, setIsAsking] = useState(false)
  const self = detail.members.find(({ id }) => id === personId)
  if (detail.kind === 'direct' || self === undefined || self.via !== null) return null
  const leave = async () => {
    await api.channels.leave.mutate({ id: detail.id })
    onLeft()
    await queryClient.invalidateQueries(trpc.channels.pathFilter())
  }
  return (
    <>
      <ToolButton
        label={t`Leave this channel`}
        icon={<SignOutAltIcon />}
        tabIndex={0}
        onClick={() => setIsAsking(true)}
      />
      {isAsking && (
        <ConfirmDialog
          title={t`Leave ${{ channel: detail.title }}?`}
          confirm={t`Leave`}
          run={leave}
          onClose={() => setIsAsking(false)}
        >
          <Content component="p">
            {detail.kind === 'open'
              ? t`You can join it again at any time.`
              : t`Only a channel manager can add you again.`}
          </Content>
        </ConfirmDialog>
      )}
    </>
  )
}
