'use client'
/** The parts of this folder that are in the chat's first load. */
import { t } from '@lingui/core/macro'
import { UserClockIcon } from '@patternfly/react-icons/dist/esm/icons/user-clock-icon'
import { lazy } from 'react'
import { SidebarLink } from '../../../components/chat/sidebar-link.tsx'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { useSilences } from '../../../live/alarms/use-silences.ts'
import { servesChannel } from '../../../live/duty/roles.ts'
import { useDutyRoles, useOwnDuty } from '../../../live/duty/use-duty-roles.ts'

const loadBar = () => import('./channel-bar.tsx')
const ChannelBar = lazy(async () => ({ default: (await loadBar()).ChannelBar }))
const RingsFirstLine = lazy(async () => ({ default: (await loadBar()).RingsFirstLine }))
const DutyStatus = lazy(async () => ({ default: (await import('./duty-status.tsx')).DutyStatus }))

export function DutyLink() {
  return (
    <SidebarLink
      icon={<UserClockIcon />}
      isCurrent={usePageQuery().get('view') === 'duty'}
      onClick={() => changeQuery(paths.duty())}
    >{t`Duty`}</SidebarLink>
  )
}

/** The user's current duty or next shift, if they have one. */
export function OwnDuty() {
  const { current, next } = useOwnDuty()
  if (current.length === 0 && next === null) return null
  return (
    <OnDemand>
      <DutyStatus current={current} next={next} />
    </OnDemand>
  )
}

/** Below a channel's header: its duty roles and maintenance, if it has any. */
export function ChannelStatus({ channel }: { channel: string }) {
  const { roles: all, error } = useDutyRoles()
  const roles = all.filter((role) => servesChannel(role, channel))
  const silences = useSilences().filter((silence) => silence.channel === channel)
  if (roles.length + silences.length === 0) return null
  return (
    <OnDemand>
      <ChannelBar roles={roles} silences={silences} isOutdated={error !== null} />
    </OnDemand>
  )
}

/** For the sender of an alarm for Anyone. */
export function RingsFirst({ channel }: { channel: string }) {
  const roles = useDutyRoles().roles.filter((role) => role.ringsFirstIn.includes(channel))
  if (roles.length === 0) return null
  return (
    <OnDemand>
      <RingsFirstLine channel={channel} roles={roles} />
    </OnDemand>
  )
}
