import { priorities } from '@holdfast/api/contract/names'
import type { Budgets } from '../../messaging/budgets/budgets.ts'
import type { Received } from './alarm.ts'
import type { AlarmPoster, Delivery } from './alarm-poster.ts'
import type { Drops } from './drops.ts'

/** Alarms of one program that wait to be stored. */
export const maxWaiting = 1000

export interface AlarmQueueOptions {
  poster: Pick<AlarmPoster, 'isRepeat' | 'post'>
  budgets: Pick<Budgets, 'waitMs' | 'spend' | 'note'>
  drops: Pick<Drops, 'add'>
  sleep: (ms: number) => Promise<void>
}

interface Waiting {
  alarm: Received
  /** Under the rate limit, a later alarm with the same key replaces this one. */
  key: string
  /** Earlier alarms that this one has replaced. */
  replaced: number
  isDelayed: boolean
  stored: PromiseWithResolvers<boolean>
}

/** Stores one program's alarms in the order of their arrival, within its rate limit. */
export class AlarmQueue {
  readonly #o: AlarmQueueOptions
  /** Without the alarm that is being stored. */
  readonly #waiting: Waiting[] = []
  #running: Promise<void> | null = null
  #isClosing = false

  constructor(options: AlarmQueueOptions) {
    this.#o = options
  }

  /** @returns whether the alarm is stored */
  add(alarm: Received): Promise<boolean> {
    const { address, protocol, device, topic, to, priority, fingerprint, ruled } = alarm
    const key = JSON.stringify([address, protocol, device, topic, to, priority, ruled?.alarmKey])
    const previous = this.#waiting.findLast((each) => each.alarm.address === address)
    if (previous?.key === key && previous.alarm.fingerprint === fingerprint) {
      this.#o.drops.add(alarm, 'repeat', device)
      return previous.stored.promise
    }
    const entry = { alarm, key, replaced: 0, isDelayed: false, stored: Promise.withResolvers<boolean>() }
    if (this.#waiting.length >= maxWaiting) {
      const dropped = this.#waiting.findLast((each) => each.key === key) ?? this.#leastImportant()
      this.#replace(dropped, entry)
    }
    this.#waiting.push(entry)
    this.#running ??= this.#run()
    return entry.stored.promise
  }

  /** Stores the waiting alarms without further delay. */
  async close(): Promise<void> {
    this.#isClosing = true
    await this.#running
  }

  /** Gives up the alarms that still wait. */
  abandon(): void {
    for (const { alarm, stored } of this.#waiting.splice(0)) {
      this.#o.drops.add(alarm, 'not-stored', 'the node is shutting down')
      stored.resolve(false)
    }
  }

  async #run(): Promise<void> {
    // Alarms that arrived together are queued before the first is examined.
    await this.#o.sleep(0)
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      try {
        await this.#step(first)
      } catch (error) {
        this.#remove(first)
        this.#o.drops.add(first.alarm, 'not-stored', String(error))
        first.stored.resolve(false)
      }
    }
    this.#running = null
  }

  /** Posts the first alarm, drops it for a later one, or waits for the rate limit. */
  async #step(first: Waiting): Promise<void> {
    const { poster, budgets, sleep } = this.#o
    const { id } = first.alarm.program
    const waitMs = budgets.waitMs('alarms', id)
    const later = this.#waiting.find((each) => each !== first && each.key === first.key)
    const delivery = this.#deliveryOf(first)
    if (delivery.isForced || !poster.isRepeat(delivery)) {
      if (waitMs > 0 && later !== undefined && !first.alarm.awaitsConfirmation)
        return this.#replace(first, later)
      if (waitMs > 0 && !this.#isClosing) {
        if (!first.isDelayed) budgets.note('alarms', id)
        first.isDelayed = true
        return await sleep(waitMs)
      }
      budgets.spend('alarms', id)
    }
    this.#remove(first)
    first.stored.resolve(await poster.post(delivery))
  }

  #deliveryOf(entry: Waiting): Delivery {
    const { alarm, replaced, isDelayed } = entry
    const notes = []
    if (replaced > 0)
      notes.push(`Rate limit: ${replaced} earlier ${replaced === 1 ? 'alarm' : 'alarms'} dropped.`)
    if (isDelayed && this.#waiting.length > 1) notes.push('Rate limit: newer alarms are waiting.')
    const next = () =>
      this.#waiting.find((each) => each !== entry && each.alarm.address === alarm.address)?.alarm
    return { alarm, notes, isForced: replaced > 0, next }
  }

  /** The oldest alarm of the lowest priority. */
  #leastImportant(): Waiting {
    const rank = ({ alarm }: Waiting) => priorities.indexOf(alarm.priority)
    return this.#waiting.reduce((least, each) => (rank(each) < rank(least) ? each : least))
  }

  #replace(dropped: Waiting, by: Waiting): void {
    const { budgets, drops } = this.#o
    this.#remove(dropped)
    by.replaced += dropped.replaced + 1
    budgets.note('alarms', dropped.alarm.program.id)
    drops.add(dropped.alarm, 'rate-limit', dropped.alarm.device)
    dropped.stored.resolve(false)
  }

  #remove(entry: Waiting): void {
    const index = this.#waiting.indexOf(entry)
    if (index >= 0) this.#waiting.splice(index, 1)
  }
}
