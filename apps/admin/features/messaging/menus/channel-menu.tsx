'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { InfoCircleIcon } from '@patternfly/react-icons/dist/esm/icons/info-circle-icon'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { openPanel } from '../../../components/chat/panel-address.ts'
import { LeaveItem } from '../channel-panel/leave-item.tsx'
import { ChannelPreferenceItems } from '../preferences/menu-items.tsx'
import { useAlarmSlots } from '../slots/alarm-slots.ts'

interface ChannelMenuProps {
  channel: ChannelState
  /** Undefined until it is loaded. */
  detail: ChannelMembership | undefined
  onLeft: () => void
}

/** The items of the channel menu in the conversation header, in their order. Each renders a `MenuItem` or nothing. */
export function ChannelMenuItems(props: ChannelMenuProps) {
  const { ChannelAlarmItems } = useAlarmSlots()
  return (
    <>
      <MenuItem icon={<InfoCircleIcon />} onSelect={() => openPanel('channel')}>
        {props.channel.kind === 'direct' ? t`Conversation details` : t`Channel details`}
      </MenuItem>
      <ChannelPreferenceItems channel={props.channel} />
      {props.detail && <ChannelAlarmItems detail={props.detail} />}
      {props.detail && <LeaveItem detail={props.detail} onLeft={props.onLeft} />}
    </>
  )
}
