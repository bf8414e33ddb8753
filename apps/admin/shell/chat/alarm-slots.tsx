'use client'
import { AckRequested, MessageAlarm } from '../../features/alarms/card/message-alarm.tsx'
import { ShelvedFault } from '../../features/alarms/card/shelved-fault.tsx'
import { ChannelStatus } from '../../features/alarms/duty/entry-points.tsx'
import {
  ChannelMaintenanceItem,
  MessageMaintenanceItem,
} from '../../features/alarms/maintenance/entry-points.tsx'
import { AlarmSettingsItem } from '../../features/alarms/policy/entry-points.tsx'
import { AlarmControl, AlarmItems } from '../../features/alarms/send/alarm-control.tsx'
import { SendOptions } from '../../features/alarms/send/send-options.tsx'
import type { AlarmSlots } from '../../features/messaging/slots/alarm-slots.ts'

export const alarmSlots: AlarmSlots = {
  ChannelStatus,
  MessageAlarm,
  AckRequested,
  ShelvedFault,
  AlarmControl,
  AlarmItems,
  SendOptions,
  ChannelAlarmItems: ({ detail }) => (
    <>
      <AlarmSettingsItem detail={detail} />
      <ChannelMaintenanceItem detail={detail} />
    </>
  ),
  MessageAlarmItems: MessageMaintenanceItem,
}
