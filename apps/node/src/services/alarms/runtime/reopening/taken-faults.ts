/** Finds the stored taken faults that may have to ring again. A source that sends no all-clear leaves any number of them. */
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Alarm } from '../../../../state/alarms/alarm.ts'
import { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'

const takenSql = "SELECT id FROM alarm WHERE state = 'taken' AND channelNo = +?"
const takersSql = "SELECT DISTINCT channelNo, takenBy FROM alarm WHERE state = 'taken'"

export class TakenFaults {
  readonly #db: Database.Database
  readonly #rows: AlarmRows
  /** By channel, the people who may still hold a fault there, so that a check of their access reads no rows. Null: not read yet. */
  #takers: Map<number, Set<number>> | null = null

  constructor(db: Database.Database) {
    this.#db = db
    this.#rows = AlarmRows.of(db)
  }

  /** To be called for each change of an alarm. */
  changed({ state, channelNo, taken }: Alarm): void {
    if (state === 'taken' && taken !== null)
      this.#takers?.getOrInsert(channelNo, new Set()).add(taken.personNo)
  }

  /** To be called when rows may be replaced without a change of each. */
  reset(): void {
    this.#takers = null
  }

  /** The faults of a channel whose takers pass the test. */
  heldBy(channelNo: number, test: (personNo: number) => boolean): Alarm[] {
    this.#takers ??= this.#readTakers()
    const takers = this.#takers.get(channelNo)
    return [...(takers ?? [])].filter(test).flatMap((personNo) => {
      const held = this.#select('AND +takenBy = ?', channelNo, personNo)
      if (held.length === 0) takers?.delete(personNo)
      return held
    })
  }

  /** @param senderNo null: of any sender */
  takenBefore(channelNo: number, senderNo: number | null, at: number): Alarm[] {
    return this.#select('AND +senderNo = ifnull(?, senderNo) AND +closedAt < ?', channelNo, senderNo, at)
  }

  #readTakers(): Map<number, Set<number>> {
    const takers = new Map<number, Set<number>>()
    const rows = prepared(this.#db, takersSql).all() as { channelNo: number; takenBy: number }[]
    for (const { channelNo, takenBy } of rows) takers.getOrInsert(channelNo, new Set()).add(takenBy)
    return takers
  }

  #select(filter: string, ...args: unknown[]): Alarm[] {
    const rows = prepared(this.#db, `${takenSql} ${filter}`).all(...args) as { id: string }[]
    return rows.flatMap(({ id }) => this.#rows.get(id) ?? [])
  }
}
