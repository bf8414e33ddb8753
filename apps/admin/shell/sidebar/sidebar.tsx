'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { UserCheckIcon } from '@patternfly/react-icons/dist/esm/icons/user-check-icon'
import { memo } from 'react'
import { SidebarLink } from '../../components/chat/sidebar-link.tsx'
import { useIsPhone } from '../../components/hooks/use-media.ts'
import { OwnDuty } from '../../features/alarms/duty/entry-points.tsx'
import { RaiseAlarmButton } from '../../features/alarms/policy/entry-points.tsx'
import { SwitcherButton } from '../../features/messaging/find/switcher-button.tsx'
import { BlockedHint } from '../../features/messaging/notifications/blocked-hint.tsx'
import { StartMenu } from '../../features/messaging/start/start-menu.tsx'
import { useRouter } from '../../lib/failover/use-router.ts'
import { paths } from '../../lib/paths.ts'
import { useLive } from '../../live/use-messaging.tsx'
import { useFacilityName } from '../../session/use-facility-name.ts'
import { useAllowed } from '../../session/use-session.ts'
import { ChannelList } from './channel-list.tsx'
import css from './sidebar.module.css'
import { AccountMenu, InboxButton, SidebarFooter } from './sidebar-footer.tsx'
import { SidebarLinks } from './sidebar-links.tsx'

interface SidebarProps {
  className: string | undefined
  selectedId: string | null
  onOpen: (channel: string) => void
  /** Opens a channel with the focus in its composer. */
  onEnter: (channel: string) => void
}

export const Sidebar = memo(function Sidebar({ className, selectedId, onOpen, onEnter }: SidebarProps) {
  const router = useRouter()
  const isPhone = useIsPhone()
  const may = useAllowed()
  const facility = useFacilityName() ?? 'Holdfast'
  const hasNoChannel = useLive((state) => state.me !== null && state.channels.size === 0)
  return (
    <div className={`${css.sidebar} ${className}`}>
      <header className={css.top}>
        {isPhone && <AccountMenu />}
        <strong title={facility}>
          <bdi>{facility}</bdi>
        </strong>
        {isPhone && <InboxButton />}
        <StartMenu onOpen={onOpen} />
      </header>
      <div className={css.search}>
        <SwitcherButton openChannel={selectedId} onOpen={onEnter} />
      </div>
      <OwnDuty />
      <nav className={css.list} aria-label={t`Channels`}>
        {isPhone ? <RaiseAlarmButton /> : <SidebarLinks />}
        {!isPhone && may('presence.list') && (
          <SidebarLink icon={<UserCheckIcon />} onClick={() => router.push(paths.presence())}>
            {t`Presence`}
          </SidebarLink>
        )}
        <ChannelList selectedId={selectedId} onOpen={onOpen} />
        {hasNoChannel && (
          <p className={css.hint}>
            <Trans>Select + above to send a direct message or join an open channel.</Trans>
          </p>
        )}
      </nav>
      {!isPhone && <BlockedHint />}
      {!isPhone && <SidebarFooter />}
    </div>
  )
})
