'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { plural } from '@lingui/core/macro'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { openPanel } from '../../../components/chat/panel-address.ts'
import { formatNumber } from '../../../lib/format.ts'

export function MembersButton({ detail }: { detail: ChannelMembership }) {
  const label = plural(detail.memberCount, { one: 'Show # member', other: 'Show # members' })
  return (
    <IconButton label={label} icon={<UsersIcon />} onClick={() => openPanel('channel', { tab: 'members' })}>
      {formatNumber(detail.memberCount)}
    </IconButton>
  )
}
