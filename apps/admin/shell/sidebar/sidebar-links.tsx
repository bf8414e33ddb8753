'use client'
import type { ComponentType } from 'react'
import { DutyLink } from '../../features/alarms/duty/entry-points.tsx'
import { AlarmsLink } from '../../features/alarms/list/alarms-link.tsx'
import { RaiseAlarmButton } from '../../features/alarms/policy/entry-points.tsx'
import { MentionsLink } from '../../features/messaging/mentions/mention-counts.tsx'
import { SavedLink } from '../../features/messaging/preferences/saved-link.tsx'

/** The shortcuts above the channel list, in their order. Each renders a `SidebarLink` or nothing. */
const links: Record<string, ComponentType> = {
  // name: Component,
  raiseAlarm: RaiseAlarmButton,
  alarms: AlarmsLink,
  duty: DutyLink,
  mentions: MentionsLink,
  saved: SavedLink,
}

export const SidebarLinks = () => Object.entries(links).map(([name, Link]) => <Link key={name} />)
