/**
 * Turns writes into receipts:
 *
 * 1. The delivery path notes each alarm that it writes to a connection.
 * 2. The next tick asks that connection to confirm everything written so far, so a fan-out is not slowed down.
 * 3. The confirmation becomes a receipt, for the router and the timeline.
 */
import type { RungDevice } from '@holdfast/api/contract/alarm-timeline'
import type { Clock } from '../../../../platform/clock.ts'
import { ringsOnce } from '../../../../state/alarms/alarm-states.ts'
import type { Directory } from '../../../../state/directory.ts'
import { coreSupports } from '../../../../state/feature-gates.ts'
import type { Receipts } from '../../../devices/presence/receipts.ts'
import type { BoardAlarm } from '../board-alarm.ts'
import { receiptKey } from './hearing.ts'

const sweepEveryMs = 180_000

/** A connection to a device. */
export interface Confirmer {
  /**
   * Calls `onConfirmed` once the device has everything that was written so far, which may be never.
   * @returns false if it cannot ask now, but may later
   */
  confirm(onConfirmed: () => void): boolean
}

export interface Delivery {
  alarmId: string
  /** From `receiptKey`. */
  key: string
  personNo: number
  device: RungDevice
  /** A pager with too many alarms only lists this one. That counts for routing, but the timeline does not call it delivered. */
  isListed?: boolean
}

interface DeliveriesOptions {
  directory: Directory
  clock: Pick<Clock, 'monotonic'>
  presence: { receipts: Receipts }
  liveAlarms: { get(id: string): BoardAlarm | undefined }
  timeline: { delivered(alarmId: string, personNo: number, device: RungDevice): void }
}

export class Deliveries {
  readonly #o: DeliveriesOptions
  /** By connection and alarm ID, the latest delivery that no request for confirmation covers yet. */
  readonly #unasked = new Map<Confirmer, Map<string, Delivery>>()
  #sweepAt = Number.NEGATIVE_INFINITY

  constructor(options: DeliveriesOptions) {
    this.#o = options
  }

  written(connection: Confirmer, delivery: Delivery): void {
    this.#unasked.getOrInsertComputed(connection, () => new Map()).set(delivery.alarmId, delivery)
  }

  tick(): void {
    const { clock, presence, liveAlarms } = this.#o
    for (const [connection, written] of this.#unasked) {
      const unproven = [...written.values()].filter((each) => !this.#isProven(each))
      const onConfirmed = () => {
        for (const each of unproven) this.#confirmed(each)
      }
      if (unproven.length === 0 || connection.confirm(onConfirmed)) this.#unasked.delete(connection)
    }
    presence.receipts.flush()
    if (clock.monotonic() < this.#sweepAt) return
    this.#sweepAt = clock.monotonic() + sweepEveryMs
    presence.receipts.sweep((key, alarmId) => {
      const current = liveAlarms.get(alarmId)
      return current !== undefined && receiptKey(current.alarm) === key
    })
  }

  #isProven({ key, alarmId, personNo, device }: Delivery): boolean {
    return this.#o.presence.receipts.of(key, alarmId)[device]?.has(this.#idOf(personNo)) ?? false
  }

  #confirmed(delivery: Delivery): void {
    const { directory, presence, timeline } = this.#o
    const { key, alarmId, personNo, device, isListed } = delivery
    if (this.#isProven(delivery)) return
    presence.receipts.add([key, this.#idOf(personNo), device], this.#affectsRouting(delivery))
    if (!isListed && coreSupports(directory, 'alarmReceipts')) timeline.delivered(alarmId, personNo, device)
  }

  /** Other nodes need the receipts of the people on duty, and the first one of a fault, but not the thousands of a roll call. */
  #affectsRouting({ key, alarmId, personNo }: Delivery): boolean {
    const current = this.#o.liveAlarms.get(alarmId)
    // Only the core routes an alarm that it has forwarded.
    if (current === undefined || current.routing.onDuty?.includes(personNo)) return true
    const { pager, browser } = this.#o.presence.receipts.of(key, alarmId)
    return (current.alarm.alarmKey !== null || ringsOnce(current.alarm)) && !pager && !browser
  }

  #idOf(personNo: number): string {
    return this.#o.directory.peopleByNo.get(personNo)?.id ?? ''
  }
}
