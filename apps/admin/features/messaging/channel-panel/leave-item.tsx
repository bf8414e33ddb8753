'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { leaveRefusal } from '@holdfast/api/contract/permissions/channels'
import { t } from '@lingui/core/macro'
import { SignOutAltIcon } from '@patternfly/react-icons/dist/esm/icons/sign-out-alt-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { useSession } from '../../../session/use-session.ts'

const LeaveDialog = lazy(async () => ({ default: (await import('./leave-dialog.tsx')).LeaveDialog }))

export const askToLeave = (detail: ChannelMembership, onLeft: () => void): void =>
  showDialog((close) => <LeaveDialog detail={detail} onLeft={onLeft} onClose={close} />)

export function LeaveItem({ detail, onLeft }: { detail: ChannelMembership; onLeft: () => void }) {
  const { personId } = useSession()
  const self = detail.members.find(({ id }) => id === personId)
  if (leaveRefusal(detail, self) !== null) return null
  return (
    <MenuItem icon={<SignOutAltIcon />} onSelect={() => askToLeave(detail, onLeft)}>
      {t`Leave this channel`}
    </MenuItem>
  )
}
