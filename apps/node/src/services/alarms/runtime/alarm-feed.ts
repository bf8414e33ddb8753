import type { AlarmRef, AlarmView } from '@holdfast/api/contract/alarm-state'

export interface AlarmListener {
  /** A repeat or a reminder is due for a user who has not answered these alarms, oldest first. */
  ring(personNo: number, alarms: readonly AlarmView[]): void
  /** The alarm no longer waits for these users: they answered, or it was closed. */
  ended(alarm: AlarmRef, personNos: readonly number[]): void
}

/** The open alarms as this node knows them, including those that are queued at a site. */
export interface AlarmFeed {
  /** The open alarms that a user has not answered, oldest first. */
  waitingFor(personNo: number): readonly AlarmView[]
  /** @returns a function that ends the subscription */
  listen(listener: AlarmListener): () => void
}
