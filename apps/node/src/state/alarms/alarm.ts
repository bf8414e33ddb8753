/** An alarm's state, and the storage interface that the rules need. People and channels are identified by their numbers. */
import type { AckRequest, CloseReason } from '@holdfast/api/contract/alarm-state'

export interface Alarm {
  /** `alarmId` of its message. */
  readonly id: string
  readonly channelNo: number
  /** 0: the message is queued at this site. */
  readonly seq: number
  readonly senderNo: number
  readonly alarmKey: string | null
  /** Index in `priorities`. */
  readonly priority: number
  readonly at: number
  readonly ack: AckRequest
  /** Of an escalation: the ID of the original alarm. */
  readonly escalates: string | null
  /** The highest escalation step that was posted; of an escalation, its own step. */
  readonly step: number
  readonly grouped: number
  /** Messages about other conditions have joined it, so an all-clear does not close it. */
  readonly isMixed: boolean
  /** Number of reminders. A node rings when it grows. */
  readonly reminders: number
  /** Client ID of the last reminder, to detect a retry. */
  readonly reminderId: string | null
  /** The first acknowledgement, which may have been given to an escalation. */
  readonly taken: { personNo: number; at: number } | null
  readonly closed: { reason: CloseReason; at: number; by: number | null } | null
}

export interface Acknowledgement {
  readonly personNo: number
  readonly at: number
  /** Name of the edge node that forwarded it; null: it was given at the core. */
  readonly site: string | null
}

export interface AlarmSource {
  get(id: string): Alarm | undefined
  /** A sender's open alarms in one channel, oldest first. */
  openOf(channelNo: number, senderNo: number): Alarm[]
  escalationsOf(id: string): Alarm[]
  recipients(id: string): readonly number[]
  hasAcknowledged(id: string, personNo: number): boolean
  /** Number of recipients who have acknowledged. */
  countAcknowledged(id: string): number
}

export type AlarmEvent = 'grouped' | 'escalated' | 'taken' | 'reminded' | 'closed'

export interface AlarmStore extends AlarmSource {
  create(alarm: Alarm, recipients: readonly number[]): void
  update(alarm: Alarm, event: AlarmEvent): void
  addAcknowledgement(alarm: Alarm, acknowledgement: Acknowledgement): void
}

/** Parses the ID of an `acknowledgement` record. */
export function acknowledgementOf(recordId: string): { alarmId: string; personNo: number } {
  const space = recordId.indexOf(' ')
  return { personNo: Number(recordId.slice(0, space)), alarmId: recordId.slice(space + 1) }
}
