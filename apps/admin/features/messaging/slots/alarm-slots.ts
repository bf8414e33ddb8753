'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import type { Entry } from '@holdfast/api/contract/frames'
import { type ComponentType, createContext, type ReactNode, useContext } from 'react'
import type { AlarmMessage } from '../../../live/alarms/alarm.ts'
import type { Urgency } from '../../../live/outbox/draft.ts'

export interface MessageAlarmProps {
  entry: AlarmMessage & Pick<Entry, 'body' | 'data'>
  tabIndex: number
  /** The message's text and files. */
  children: ReactNode
}

export interface AlarmControlProps {
  urgency: Urgency | undefined
  onChange: (urgency: Urgency | undefined) => void
}

export interface SendOptionsProps {
  channel: string
  urgency: Urgency
  onChange: (urgency: Urgency) => void
  onClear: () => void
}

/** The places in a conversation that show alarms. The alarms domain builds on messaging, so the shell fills them. */
export interface AlarmSlots {
  /** Below a channel's header. */
  ChannelStatus: ComponentType<{ channel: string }>
  /** Around the content of each stored or queued message. */
  MessageAlarm: ComponentType<MessageAlarmProps>
  /** Below an alarm that the node has not acknowledged. */
  AckRequested: ComponentType
  /** Below a notice of shelving. */
  ShelvedFault: ComponentType<{ notice: Entry }>
  /** The composer's menu of the kinds of message. */
  AlarmControl: ComponentType<AlarmControlProps>
  /** The same choices, as items of another menu. */
  AlarmItems: ComponentType<AlarmControlProps>
  /** Above the composer's field, once a kind is chosen. */
  SendOptions: ComponentType<SendOptionsProps>
  ChannelAlarmItems: ComponentType<{ detail: ChannelMembership }>
  MessageAlarmItems: ComponentType<{ entry: Pick<Entry, 'channel' | 'from' | 'data'> }>
}

/** Its value is a constant, so reading it never renders a row again. */
export const AlarmSlotsContext = createContext<AlarmSlots | null>(null)

export function useAlarmSlots(): AlarmSlots {
  const slots = useContext(AlarmSlotsContext)
  if (slots === null) throw new Error('A conversation must be inside AlarmSlotsContext')
  return slots
}
