/**
 * A device may send an all-clear to one node, and the fault's return to another a moment later. The second node then drops the return as a
 * repeat, because the all-clear is not stored yet. It therefore keeps each dropped report for a few seconds, and posts it after all if
 * an all-clear appears that was not clearly received later.
 */
import { foldKey } from '@holdfast/api/contract/key-case'
import { newId } from '../../../../platform/random.ts'
import { hasOwnState, type Received, type SpooledAlarm } from '../alarm.ts'
import type { FieldContext } from '../message-fields.ts'
import { type History, historyLimits } from './entry.ts'

/** The times of receipt at 2 connected nodes prove an order beyond this difference. */
const orderMs = 100

interface Dropped {
  alarm: Received
  channel: { id: string; no: number }
}

export class ReturnWatch {
  readonly #context: FieldContext
  readonly #history: History
  /** The latest report of each fault and channel. */
  readonly #dropped = new Map<string, Dropped>()

  constructor(context: FieldContext, history: History) {
    this.#context = context
    this.#history = history
  }

  /** Call it for each report and all-clear. @param isDropped it was a repeat or a copy */
  note(alarm: Received, channel: Dropped['channel'], isDropped: boolean): void {
    const name = `${alarm.programId} ${channel.id} ${foldKey(alarm.key)}`
    const dropped = { alarm, channel }
    if (isDropped && alarm.terms.ack && hasOwnState(alarm) && !this.#isCleared(dropped))
      this.#dropped.set(name, dropped)
    else this.#dropped.delete(name)
  }

  /** Removes the reports that must be posted after all. @returns them as new records for the spool */
  takeOvertaken(): SpooledAlarm[] {
    const { clock } = this.#context
    const overtaken: SpooledAlarm[] = []
    for (const [name, dropped] of this.#dropped) {
      const { program, receivedAt, isRetry, isRestored, ...alarm } = dropped.alarm
      const waitedMs = clock.monotonic() - receivedAt
      const isCleared = this.#isCleared(dropped)
      if (isCleared || waitedMs > historyLimits.skewMs) this.#dropped.delete(name)
      const clearedAt = isCleared
        ? this.#history.foreignAllClearAt?.(dropped.alarm, dropped.channel.id)
        : undefined
      if (clearedAt === undefined || clearedAt > clock.now() - waitedMs + orderMs) continue
      const storedIn = alarm.storedIn.filter((id) => id !== dropped.channel.id)
      overtaken.push({ ...alarm, id: newId('m'), run: 'begins', storedIn })
    }
    return overtaken
  }

  #isCleared({ alarm: { program, terms }, channel }: Dropped): boolean {
    const origin = { channelNo: channel.no, senderNo: program.no }
    return this.#context.liveAlarms.overlay.latestWithKey(origin, terms.alarmKey ?? '')?.clearedAt !== null
  }
}
