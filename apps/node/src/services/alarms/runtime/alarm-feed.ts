import type { AlarmRef, AlarmView } from '@holdfast/api/contract/alarm-state'

/** `asked`: a reminder for content that `AlarmListener.asked` has just announced to the user. */
export type RingCause = 'repeat' | 'reminder' | 'asked'

export interface AlarmListener {
  /** A repeat or a reminder is due. A repeat has the next few unanswered alarms in rotation, urgent ones first. */
  ring(personNo: number, alarms: readonly AlarmView[], cause: RingCause): void
  /** The alarm no longer waits for these users: they answered, or it was closed. */
  ended(alarm: AlarmRef, personNos: readonly number[]): void
  /** The alarm, or its current content, is new to these users. */
  asked?(id: string, personNos: readonly number[]): void
  /** Any change of an open or recently closed alarm. */
  changed?(id: string): void
}

/** The open alarms as this node knows them, including those that are queued at a site. */
export interface AlarmFeed {
  /** IDs of the open alarms that a user has not answered. */
  waitingIds(personNo: number): string[]
  isWaiting(id: string, personNo: number): boolean
  /** @returns a function that ends the subscription */
  listen(listener: AlarmListener): () => void
}
