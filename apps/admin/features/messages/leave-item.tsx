'use client'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { SignOutAltIcon } from '@patternfly/react-icons/dist/esm/icons/sign-out-alt-icon'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { useSession } from '../session/use-session.ts'
import { Confirm } from './ui/confirm.tsx'
import { showDialog } from './ui/dialogs.tsx'
import { MenuItem } from './ui/menu.tsx'

/** Leaves a channel. Not offered in a direct conversation, or to a member through a group. */
export function LeaveItem({ detail, onLeft }: { detail: ChannelDetail; onLeft: () => void }) {
  const { personId } = useSession()
  const self = detail.members.find(({ id }) => id === personId)
  if (detail.kind === 'direct' || self === undefined || self.via !== null) return null
  const leave = async () => {
    await api.channels.leave.mutate({ id: detail.id })
    onLeft()
    await queryClient.invalidateQueries(trpc.channels.pathFilter())
  }
  const ask = () =>
    showDialog((close) => (
      <Confirm title={t`Leave ${{ channel: detail.title }}?`} confirm={t`Leave`} run={leave} onClose={close}>
        <p>
          {detail.kind === 'open'
            ? t`You can join it again at any time.`
            : t`Only a channel manager can add you again.`}
        </p>
      </Confirm>
    ))
  return (
    <MenuItem icon={<SignOutAltIcon />} onSelect={ask}>
      {t`Leave this channel`}
    </MenuItem>
  )
}
