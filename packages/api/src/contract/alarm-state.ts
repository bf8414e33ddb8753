/** An alarm is a message that asks for acknowledgement. No schemas here, so that any client can load this file. */

import type { FileView } from './files.ts'
import type { Priority } from './names.ts'
import type { NodeText } from './node-text.ts'
import type { SourceKind } from './permissions/sources.ts'
import type { UnreachableReason } from './reach.ts'
import type { NewWording } from './source-rules.ts'

export interface AckRequest {
  /** The deadline, counted from the arrival of the message. */
  withinMs: number
  /** `any`: the first acknowledgement closes the alarm. `all`: it stays open until every recipient has answered. */
  from: 'any' | 'all'
  /** With `all`: the answers are "I am safe" and "I need help". */
  rollCall?: true | undefined
  /** With `all`, and not for a roll call: 1 answer from each of the channel's duty roles completes it. */
  eachRole?: true | undefined
  /** With `all`: it asks only the members who hold a duty role. */
  onShift?: true | undefined
}

/** Identifies an alarm by its message's sender and client ID, because a message that is queued at a site has no sequence yet. */
export interface AlarmRef {
  channel: string
  from: string
  id: string
}

export const alarmId = ({ from, id }: Pick<AlarmRef, 'from' | 'id'>): string => `${from} ${id}`

export type CloseReason = 'acknowledged' | 'all-clear' | 'cancelled' | 'expired'

/**
 * The states of ISA-18.2. `taken`: acknowledged, and still active. `cleared`: over, but nobody has acknowledged it.
 */
export type AlarmState = 'ringing' | 'taken' | 'cleared' | 'ended'

/** Whether an alarm in this state waits for an acknowledgement. */
export const isUnacknowledged = (state: AlarmState): boolean => state === 'ringing' || state === 'cleared'

/** A report of a source that repeats rings again this long after the acknowledgement, unless its rule has another time. */
export const defaultRingAgainMs = 3_600_000

/**
 * An action on an alarm, and its operation:
 * - `acknowledge`, and `help` for an answer that requests help or withdraws the request: `acknowledge`
 * - `handBack`: `handBackAlarm`
 * - `escalate`: `escalateAlarm`
 * - `shelve`: `silence`, with `shelveKey`
 * - `clear`: `clearAlarm`
 * - `markSafe`, `remind`: the operations with these names
 * - `cancel`: `cancelAlarm`
 */
export type AlarmAction =
  'acknowledge' | 'help' | 'handBack' | 'escalate' | 'shelve' | 'clear' | 'markSafe' | 'remind' | 'cancel'

export interface AlarmActor {
  /** The person's ID. */
  person: string
  displayName: string
  at: number
}

/** An alarm as one user sees it. */
export interface AlarmView extends AlarmRef {
  /** The node itself observes this fault: a missing heartbeat (`equipment`) or an alert. Deleting the message then needs the right to disconnect that source. */
  source?: SourceKind | undefined
  /** 0: the message is queued at this site. */
  seq: number
  /** Null in a direct conversation. */
  channelName: string | null
  senderName: string
  /** The whole current text, as plain text: that of the latest message or edit. */
  text: string
  /** Earlier texts that nobody has acknowledged, newest first. Show them with `text`: an acknowledgement covers them. */
  earlierTexts?: string[]
  /** Those of `text` and `earlierTexts` that a node wrote, as IDs with values. */
  nodeTexts?: NodeText[]
  state: AlarmState
  /** The actions that the user may take now. */
  actions: AlarmAction[]
  /** The current revision asks again because this person handed the alarm back. It is also `reopened`. */
  handedBackBy?: AlarmActor
  /** The person who last escalated the alarm before a step was due. */
  escalatedBy?: AlarmActor
  /** The person who marked the fault as cleared. Absent: its source sent the all-clear. */
  clearedBy?: AlarmActor
  /** Display name of the roll call's leader who has marked the user as safe. */
  seenSafeBy?: string
  /** It lists the events of a maintenance silence. */
  summary?: true
  /** Of an escalation: the `alarmId` of its original, and whether it is about a request for help instead of the deadline. */
  escalates?: { id: string; isHelp: boolean }
  /** It waits in a node's spool, so it has no message yet and cannot be answered. No `alarm` frame or query returns such a view. */
  unstored?: true
  /** The `key` of the `silence` operation that shelves it; absent if the user may not shelve it. */
  shelveKey?: string
  /** Client ID of the message or edit that last asked for acknowledgement. Pass it as `shown` to `acknowledge`. */
  revision: string
  /** Sequence of the message with the current text, if that is not `seq`; 0: it is queued at this site. */
  textSeq?: number
  /** Of an open alarm: the files of that message and of its sender's replies to it. Show them with the text. */
  files?: FileView[]
  /** When the source reported the all-clear, also of an alarm that was taken before. */
  clearedAt?: number
  /** Number of recipients who need help, if any. They also count as `acknowledged`. */
  helpRequests?: number
  /** The user has answered "I need help". */
  needsHelp?: true
  /** Display name of the person who acknowledged the escalation of that request. */
  helpTakenBy?: string
  priority: Priority
  /** A rule would have quieted the current text, if this wording had been confirmed. `equipment.setWordings` confirms it. */
  newWording?: NewWording
  /** The sender's name for the condition. */
  alarmKey?: string
  /** Display names of the people on duty, while the alarm rings only them. */
  onDuty?: string[]
  /** The end of the maintenance silence or the delay during which the alarm neither rings nor escalates. */
  silencedUntil?: number
  /** Of an escalation: the shelving or maintenance of its original that ends last. `by` is a display name. */
  silence?: { id: string; by: string; reason: string; until: number; shelved?: true }
  /** Of an open alarm: the end of its delay. It waits for that if `silencedUntil` is the same time. */
  delayedUntil?: number
  /** With `ack.eachRole`: the channel's duty roles, each with the display name of the person who has answered for it. */
  roles?: { name: string; answeredBy: string | null }[]
  /** Of an open roll call: the latest report that has joined it. Ring once when it changes, even if the user has answered. */
  joined?: { id: string; at: number }
  /** The alarm must not ring this user, who can still acknowledge it: because of `onDuty`, `silencedUntil` or `handedBackBy`, or it is cleared and has rung. */
  standby?: true
  /** The current revision asks again because the alarm was taken but not cleared. Its text is unchanged. */
  reopened?: true
  /** The time at which this taken alarm rings again, unless it is cleared. */
  reopensAt?: number
  /** The user may send `clearAlarm`. */
  canClear?: true
  at: number
  ack: AckRequest
  /** Time until the deadline, as the node measures it; 0: overdue. Clients count down from it, whatever their clock shows. */
  remainingMs: number
  recipients: number
  acknowledged: number
  /** The earliest acknowledgement. */
  takenBy: AlarmActor | null
  /** Number of escalation steps that were posted. */
  step: number
  /** Number of later messages that were grouped into this alarm. */
  grouped: number
  /** Null while it rings and escalates. An all-clear closes an alarm even if its `state` is still `cleared`. */
  closed: { reason: CloseReason; at: number; by: AlarmActor | null } | null
  /** The user's own answer; null: the user is not a recipient. */
  mine: 'waiting' | 'acknowledged' | null
  /** Whether the user may see the recipients, remind them and cancel the alarm. */
  canManage: boolean
}

export interface AlarmRecipient {
  /** Login name. */
  person: string
  personId: string
  displayName: string
  /** Site of the acknowledgement, or else the current or last site; null: unknown. */
  site: string | null
  received: boolean
  read: boolean
  acknowledged: boolean
  acknowledgedAt: number | null
  /** The device that can ring now; a pager takes precedence. */
  reachable: 'pager' | 'chat' | null
  /** Why `reachable` is null. Absent for a person who has left. */
  unreachableReason?: UnreachableReason
  /** The person has answered "I need help". */
  needsHelp?: true
  /** Display name of the person who acknowledged the escalation of that request. */
  helpTakenBy?: string
  /** The time of the person's first request for help, also if it has ended. An edge node does not know a withdrawn request. */
  helpRequestedAt?: number
  /** The time at which the person withdrew their last request for help, or a leader marked them as safe. */
  helpEndedAt?: number
  /** Display name of the roll call's leader who has answered for the person. The person counts as `acknowledged`. */
  seenSafeBy?: string
  /** The alarm does not ring the person now, because others are on duty or because of maintenance. */
  standby?: true
  /** The person is no recipient, but has acknowledged an escalation. */
  viaEscalation?: true
  /** The person has left the channel or is suspended, so the alarm does not wait for an answer. Never in a roll call. */
  hasLeft?: true
}

/** The frame that announces a change of an alarm. With `ring`, it is a repeat or a reminder for a recipient who has not answered. */
export interface AlarmFrame {
  t: 'alarm'
  alarm: AlarmView
  ring?: true
  /** With `ring`: it is a reminder, which also rings on a client that the user has silenced. */
  reminder?: true
}

/** An alarm, urgent message or escalation step that a node cannot store yet. It cannot be acknowledged. */
export interface UnstoredAlarm {
  /** Unrelated to the ID that its message will have. */
  id: string
  channel: string
  /** The ID of the person or program that sent it. */
  from: string
  /** The sender's display name. */
  sender: string
  text: string
  /** The time of receipt, in ms since 1970. */
  at: number
  /** It is urgent or an alarm, is not silenced, and is still active or has rung nobody yet. It does not ring its sender. */
  rings: boolean
  /** The time of its latest second call. Each new value rings again, also after the user has silenced it. */
  calledAt?: number | undefined
  priority: Priority
  /** Absent: the report opens no alarm, such as a repeat or an all-clear. */
  state?: AlarmState
  /** Newest first. */
  earlierTexts?: string[]
  /** As in `AlarmView`. */
  nodeTexts?: NodeText[]
  /** Its message will have this `id`, or else one with this prefix and suffix, and will not be older than `since`. */
  copy?: { id?: string | undefined; prefix: string; suffix: string; since: number }
}

/** Replaces the previous list. A connection starts with an empty one. */
export interface UnstoredFrame {
  t: 'unstored'
  alarms: UnstoredAlarm[]
  /** The number of further alarms, which exceed the list's limit. */
  omitted: number
}
