'use client'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import { plural, t } from '@lingui/core/macro'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import { lazy } from 'react'
import { OnDemand } from '../../components/on-demand.tsx'
import { formatNumber } from '../../lib/format.ts'
import { IconButton } from './ui/icon-button.tsx'
import { Popup } from './ui/popup.tsx'

const MemberList = lazy(async () => ({ default: (await import('./profile/member-list.tsx')).MemberList }))

export function MembersButton({ detail: { members } }: { detail: ChannelDetail }) {
  const label = plural(members.length, { one: 'Show # member', other: 'Show # members' })
  return (
    <Popup
      label={t`Members`}
      trigger={(props) => (
        <IconButton label={label} icon={<UsersIcon />} {...props}>
          {formatNumber(members.length)}
        </IconButton>
      )}
    >
      {() => (
        <OnDemand>
          <MemberList members={members} />
        </OnDemand>
      )}
    </Popup>
  )
}
