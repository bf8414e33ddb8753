'use client'
import type { ComponentType } from 'react'
import { RaiseAlarmButton } from './alarm-policy/entry-points.tsx'
import { AlarmsLink } from './alarms/alarms-link.tsx'
import { DutyLink } from './duty/entry-points.tsx'
import { SavedLink } from './preferences/saved-link.tsx'
import { MentionsLink } from './writing/mention-counts.tsx'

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
