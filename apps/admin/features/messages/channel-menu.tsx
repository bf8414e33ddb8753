'use client'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { AlarmSettingsItem } from './alarm-policy/entry-points.tsx'
import { LeaveItem } from './leave-item.tsx'
import { ChannelPreferenceItems } from './preferences/menu-items.tsx'

interface ChannelMenuProps {
  channel: ChannelState
  /** Undefined until it is loaded. */
  detail: ChannelDetail | undefined
  onLeft: () => void
}

/** The items of the channel menu in the conversation header, in their order. Each renders a `MenuItem` or nothing. */
export function ChannelMenuItems(props: ChannelMenuProps) {
  return (
    <>
      <ChannelPreferenceItems channel={props.channel} />
      {props.detail && <AlarmSettingsItem detail={props.detail} />}
      {props.detail && <LeaveItem detail={props.detail} onLeft={props.onLeft} />}
    </>
  )
}
