/** The `data` of a message: optional fields that a client may ignore, so a message must make sense without them. */

import type { AckRequest, AlarmRef } from './alarm-state.ts'
import type { ForwardedQuote } from './forwarding.ts'
import type { Mentions } from './mentions.ts'
import type { NodeText } from './node-text.ts'
import type { FaultData } from './operations.ts'

export interface MessageData {
  /** Absent: plain text. */
  format?: 'markdown'
  /** The `body` as an ID with values, if a node wrote it or added a note to it. Only a node sets it. */
  nodeText?: NodeText
  /** Resolved by the node from the text; absent if it mentions nobody. */
  mentions?: Mentions
  /** The message is a forward, and this is its quote. Only a node sets it. */
  forwarded?: ForwardedQuote
  /** The reply appears only in its thread. */
  threadOnly?: true
  /** With `threadOnly`: the root's sequence, and the IDs of the other participants. Only the core sets it. */
  thread?: { root: number; participants: string[] }
  /** The message is an alarm. */
  ack?: AckRequest
  alarmKey?: string
  occurrence?: string
  allClear?: true
  fault?: FaultData
  /** Lets cluster nodes recognize an alarm that equipment sent to several of them. Only a node sets it. */
  intake?: {
    receivedAt: number
    /** A hash of the device's time of the event. */
    stamp?: string
    /** An all-clear does not close alarms that were reported after this time. */
    clearsUntil?: number
  }
  /** Sequence of the message whose alarm this one joined. Only the core sets it. */
  joins?: number
  /** A repeat or a reading of an alarm that someone has acknowledged. It notifies nobody. Only the core sets it. */
  repeats?: true
  /** An all-clear that did not end the active fault with its key. Pagers do not show it. Only the core sets it. */
  stillActive?: true
  /** An all-clear that named no fault to end. It is shown as an ordinary message. Only the core sets it. */
  noFault?: true
  /** It was sent during a maintenance silence or its alarm's delay, and notifies nobody. Only a node sets it. */
  silenced?: true
  /** With `silenced`: the reason is the delay. */
  delayed?: true
  /** The message is an escalation step of this alarm; without `ack`, it announces a change of that alarm. Only a node sets it. */
  escalates?: AlarmRef & {
    step: number
    /** The sequence of the alarm's message; absent: it was queued at a site. */
    seq?: number | undefined
    /** Of a repeat: the step whose copy it replaces. */
    replaces?: number | undefined
    /** The revision whose text it copies; absent: the first. */
    revision?: string | undefined
    /** It escalates this request for help instead of the deadline. */
    help?: string | undefined
    /** IDs of the duty roles that it rings first. */
    roles?: string[] | undefined
  }
  /** Of a notice: the alarm whose fault was shelved. Only the core sets it. */
  shelves?: AlarmRef & { seq: number }
  /** The message or reaction was imported from another chat server. It counts as read and notifies nobody. */
  imported?: true
  [field: string]: unknown
}

/** A message's data after an edit: the previous `mentions` and `nodeText` end with the previous text. Other fields stay unless it sets them. */
export function editedData(
  { mentions: _, nodeText: __, ...kept }: MessageData = {},
  edit: MessageData = {},
): MessageData | undefined {
  const data = { ...kept, ...edit }
  return Object.keys(data).length === 0 ? undefined : data
}
