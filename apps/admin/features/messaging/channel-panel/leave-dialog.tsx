'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { api } from '../../../lib/api.ts'
import { useSession } from '../../../session/use-session.ts'
import { managersOf } from '../channels/member-roles.ts'
import { refreshChannels } from '../channels/refresh.ts'

interface LeaveProps {
  detail: ChannelMembership
  onLeft: () => void
  onClose: () => void
}

export function LeaveDialog({ detail, onLeft, onClose }: LeaveProps) {
  const { personId } = useSession()
  const managers = managersOf(detail)
  const leave = async () => {
    await api.channels.leave.mutate({ id: detail.id })
    onLeft()
    await refreshChannels()
  }
  return (
    <ConfirmDialog
      title={t`Leave ${{ channel: detail.title }}?`}
      confirm={t`Leave`}
      run={leave}
      onClose={onClose}
    >
      <p>
        {detail.kind === 'open'
          ? t`You can join it again at any time.`
          : t`Only a channel manager can add you again.`}
      </p>
      {managers.length === 1 && managers[0]?.id === personId && (
        <p>{t`You are its only manager. Make someone else a manager first, or only staff can manage it.`}</p>
      )}
    </ConfirmDialog>
  )
}
