import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import type { FileView } from '@holdfast/api/contract/files'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type { Alarm } from '../../../state/alarms/alarm.ts'
import type { Routing } from './routing/alarm-router.ts'

export interface BoardAlarm {
  readonly alarm: Alarm
  readonly ref: AlarmRef
  readonly text: string
  /** Newest first. */
  readonly earlierTexts: string[]
  /** Those of `text` and `earlierTexts` that a node wrote. */
  readonly nodeTexts: NodeText[]
  readonly files: FileView[]
  /** Undefined: the message has not reached this edge node yet. */
  readonly data: MessageData | undefined
  readonly recipients: ReadonlySet<number>
  readonly acknowledged: Set<number>
  readonly routing: Routing
  readonly reopensAt: number | undefined
  /** It waits in a spool, so nobody can answer it. `acknowledged` then has the users who have silenced their pagers. */
  readonly unstored?: Unstored
}

/** Whether the alarm has all that it needs from a user. An acknowledgement does not cover a duty role that they came to hold after it. */
export const hasAnswered = ({ acknowledged, routing }: BoardAlarm, personNo: number): boolean =>
  acknowledged.has(personNo) && !routing.needed?.has(personNo)

export interface Unstored {
  /** At an edge node that does not replicate the channel: its name, and the users whose pagers the core lets it ring. */
  readonly forwarded: { name: string | null; readers: readonly number[] } | undefined
  /** The time of its latest second call. */
  readonly calledAt: number | undefined
}
