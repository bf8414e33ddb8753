/**
 * A dropped repeat leaves no message, so another node's delayed all-clear cannot know that the fault was reported after it.
 * The node that dropped the repeat watches for such an all-clear, and then posts the fault again.
 */
import type Database from 'better-sqlite3'
import type { Clock } from '../../../../platform/clock.ts'
import { newId } from '../../../../platform/random.ts'
import type { ChannelRecord, Directory } from '../../../../state/directory.ts'
import { messageKey } from '../../../../state/keys.ts'
import { alarmKeyOf, type SpooledAlarm } from '../alarm.ts'
import { copyLimits } from './copies.ts'

const maxFaults = 1000

interface Fault {
  alarm: SpooledAlarm
  /** Monotonic time of its latest report. */
  reportedAt: number
  isClosed: boolean
}

interface Options {
  db: Database.Database
  clock: Clock
  directory: Pick<Directory, 'nodes'>
}

export class DroppedRepeats {
  readonly #o: Options
  /** By alarm key, the least recently reported first. */
  readonly #faults = new Map<string, Fault>()
  /** By channel number, the key of the latest message that was checked. */
  readonly #cursors = new Map<number, number>()

  constructor(options: Options) {
    this.#o = options
  }

  /** Records an alarm that leaves the spool. @param receivedAt monotonic */
  handled(alarm: SpooledAlarm, receivedAt: number, channels: readonly Pick<ChannelRecord, 'no'>[]): void {
    const { kind, protocol, run, at, repeatedAt } = alarm
    // Syslog and mail have no all-clear.
    if (this.#o.directory.nodes.size < 2 || protocol === 'syslog' || protocol === 'smtp') return
    if (kind === 'all-clear') {
      for (const [key] of this.#withKey(alarm.key)) this.#faults.delete(key)
      return
    }
    this.#faults.delete(alarmKeyOf(alarm))
    if (run !== 'continues' && repeatedAt === undefined) return
    const reportedAt = receivedAt + Math.abs((repeatedAt ?? at) - at)
    const [oldest = ''] = this.#faults.set(alarmKeyOf(alarm), { alarm, reportedAt, isClosed: false }).keys()
    if (this.#faults.size > maxFaults) this.#faults.delete(oldest)
    for (const { no } of channels) if (!this.#cursors.has(no)) this.#cursors.set(no, this.#headOf(no))
  }

  /**
   * The faults that an older all-clear has closed, as new alarms.
   * @param hasWaiting whether the device has spooled input, which may yet clear the fault
   */
  takeClosed(hasWaiting: (alarm: SpooledAlarm) => boolean): SpooledAlarm[] {
    if (this.#faults.size === 0) this.#cursors.clear()
    for (const [no, cursor] of this.#cursors) this.#check(no, cursor)
    const closed = [...this.#faults].filter(([, { alarm, isClosed }]) => isClosed && !hasWaiting(alarm))
    return closed.map(([key, { alarm }]) => {
      this.#faults.delete(key)
      const { stamp: _, repeatedAt: __, ...content } = alarm
      return { ...content, id: newId('m'), at: this.#o.clock.now(), run: 'begins', storedIn: [] }
    })
  }

  #check(channelNo: number, cursor: number): void {
    const { db, clock } = this.#o
    const head = this.#headOf(channelNo)
    if (head === cursor) return
    this.#cursors.set(channelNo, head)
    const reports = db
      .prepare<[number, number], { alarmKey: string; allClear: 1 | null; receivedAt: number }>(
        `SELECT data ->> 'alarmKey' AS alarmKey, data ->> 'allClear' AS allClear, data ->> '$.intake.receivedAt' AS receivedAt
           FROM message WHERE key > ? AND key <= ? AND alarmKey IS NOT NULL AND receivedAt IS NOT NULL ORDER BY key`,
      )
      .all(cursor, head)
    for (const { alarmKey, allClear, receivedAt } of reports)
      for (const [key, fault] of this.#withKey(alarmKey)) {
        const reportedAt = clock.now() - (clock.monotonic() - fault.reportedAt)
        if (allClear && reportedAt <= receivedAt + copyLimits.orderMs) this.#faults.delete(key)
        else fault.isClosed = allClear !== null
      }
  }

  #withKey(prefix: string): [string, Fault][] {
    return [...this.#faults].filter(([key]) => key.startsWith(prefix))
  }

  #headOf(channelNo: number): number {
    const start = messageKey(channelNo, 0)
    const query = this.#o.db.prepare<[number, number], number>(
      'SELECT max(key) FROM message WHERE key > ? AND key < ?',
    )
    return query.pluck().get(start, messageKey(channelNo + 1, 0)) ?? start
  }
}
