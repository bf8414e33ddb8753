/** Whether alarms arrive and are answered. Staff outside a channel see these views, so they contain no message text. */
import * as z from 'zod'
import type { AlarmRef } from './alarm-state.ts'
import { type Caller, reference } from './calls.ts'

/** Rows in each list of `AlarmHealthView`. */
export const alarmHealthRows = 50

export interface OverdueAlarm {
  /** Null: a direct conversation, or a channel that the caller may neither read nor list. */
  channel: { id: string; name: string } | null
  /** Null: the caller may neither read nor list the conversation. */
  senderName: string | null
  at: number
  recipients: number
  acknowledged: number
  /** Null: the caller may not read the alarm. */
  message: (AlarmRef & { seq: number; canManage: boolean }) | null
}

export interface ChannelReach {
  id: string
  name: string
  /** Members who can acknowledge. */
  recipients: number
  /** Recipients whom an urgent alarm would ring now. */
  reachable: number
}

export interface AlarmHealthView {
  /** Open alarms, without their escalations. */
  open: number
  /** The channels' faults that are acknowledged and still active. */
  taken: number
  /** Oldest first. */
  overdue: { total: number; rows: OverdueAlarm[] }
  /** People in alarm channels or escalation steps. */
  recipients: number
  /** The recipients who cannot be rung, by name. `rows` covers the channels whose members the caller may list. */
  unreachable: { total: number; rows: { id: string; displayName: string; hasPager: boolean }[] }
  /** Alarm channels that ring nobody, or only the caller's open chat. `rows` covers those that the caller may read or list. */
  silentChannels: { total: number; rows: ChannelReach[] }
}

export const deliveryQuery = z.object({ program: reference })
export type DeliveryQuery = z.infer<typeof deliveryQuery>

export interface ChannelDelivery extends ChannelReach {
  /** Sequence of the channel's newest entry. */
  head: number
  /** Sequences of the program's newest message and newest alarm among the recent entries; 0: none. */
  messageSeq: number
  alarmSeq: number
  /** The caller is one of the reachable recipients. */
  ringsCaller: boolean
  /** Names of the edge nodes that replicate the channel. */
  sites: string[]
}

export interface AlarmHealthApi {
  health(caller: Caller): Promise<AlarmHealthView>
  /** The channels in which a program may post. */
  delivery(query: DeliveryQuery, caller: Caller): Promise<ChannelDelivery[]>
}
