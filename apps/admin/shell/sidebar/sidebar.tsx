'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { memo } from 'react'
import { useIsPhone } from '../../components/hooks/use-media.ts'
import { DutyLink, OwnDuty } from '../../features/alarms/duty/entry-points.tsx'
import { AlarmsLink } from '../../features/alarms/list/alarms-link.tsx'
import { RaiseAlarmButton } from '../../features/alarms/policy/entry-points.tsx'
import { SwitcherButton } from '../../features/messaging/find/switcher-button.tsx'
import { MentionsLink } from '../../features/messaging/mentions/mention-counts.tsx'
import { BlockedHint } from '../../features/messaging/notifications/blocked-hint.tsx'
import { StartMenu } from '../../features/messaging/start/start-menu.tsx'
import { useLive } from '../../live/use-messaging.tsx'
import { useFacilityName } from '../../session/use-facility-name.ts'
import { ChannelList } from './channel-list.tsx'
import { ListMenu } from './list-menu.tsx'
import css from './sidebar.module.css'
import { AccountMenu, InboxButton, SidebarFooter } from './sidebar-footer.tsx'

interface SidebarProps {
  className: string | undefined
  selectedId: string | null
  onOpen: (channel: string) => void
  /** Opens a channel with the focus in its composer. */
  onEnter: (channel: string) => void
}

export const Sidebar = memo(function Sidebar({ className, selectedId, onOpen, onEnter }: SidebarProps) {
  const isPhone = useIsPhone()
  const facility = useFacilityName() ?? 'Holdfast'
  const hasNoChannel = useLive((state) => state.me !== null && state.channels.size === 0)
  return (
    <div className={`${css.sidebar} ${className}`} data-region="[data-channel][tabindex='0']">
      <header className={css.top}>
        {isPhone && <AccountMenu />}
        <strong title={facility}>
          <bdi>{facility}</bdi>
        </strong>
        {isPhone && <InboxButton />}
        <ListMenu />
        <StartMenu onOpen={onOpen} />
      </header>
      <div className={css.search}>
        <SwitcherButton openChannel={selectedId} onOpen={onEnter} />
        <RaiseAlarmButton />
      </div>
      <OwnDuty />
      {!isPhone && (
        <nav className={css.links} aria-label={t`Main navigation`}>
          <AlarmsLink />
          <DutyLink />
          <MentionsLink />
        </nav>
      )}
      <nav className={css.list} aria-label={t`Channels`}>
        <ChannelList selectedId={selectedId} onOpen={onOpen} onEnter={onEnter} />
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
