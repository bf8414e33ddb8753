import type { TimeSlices } from '../../../../platform/time-slices.ts'
import type { ChannelRecord } from '../../../../state/directory.ts'
import type { Subscription } from './subscription.ts'

/** All deliveries share one queue of time slices, which keeps each pager's events in order. */
const sliceOwner = 'pagers'
/** With more deliveries in that queue, they are finished at once. */
const maxQueuedDeliveries = 50_000

/** The streams of this node, and the fan-out to them. */
export class Subscriptions {
  readonly #slices: TimeSlices
  readonly #byPerson = new Map<number, Set<Subscription>>()
  /** Those with notifications that wait for a budget. */
  readonly #pending = new Set<Subscription>()
  #queuedDeliveries = 0

  constructor(slices: TimeSlices) {
    this.#slices = slices
  }

  get isEmpty(): boolean {
    return this.#byPerson.size === 0
  }

  add(subscription: Subscription): void {
    const { personNo } = subscription.pager
    this.#byPerson.set(personNo, (this.#byPerson.get(personNo) ?? new Set()).add(subscription))
  }

  remove(subscription: Subscription): void {
    const { personNo } = subscription.pager
    const all = this.#byPerson.get(personNo)
    subscription.isClosed = true
    if (all?.delete(subscription) && all.size === 0) this.#byPerson.delete(personNo)
  }

  of(people: Iterable<number> = this.#byPerson.keys()): Subscription[] {
    const found: Subscription[] = []
    for (const personNo of people) for (const each of this.#byPerson.get(personNo) ?? []) found.push(each)
    return found
  }

  /** May include users who are not members. */
  near({ members }: ChannelRecord): Subscription[] {
    return members.size < this.#byPerson.size ? this.of(members.keys()) : this.of()
  }

  /** Changes each subscription, then sends its due notifications. */
  each(subscriptions: readonly Subscription[], change?: (subscription: Subscription) => void): void {
    if (subscriptions.length === 0) return
    this.#queuedDeliveries += subscriptions.length
    const done = () => {
      this.#queuedDeliveries -= subscriptions.length
    }
    const work = (subscription: Subscription) => {
      if (subscription.isClosed) return
      change?.(subscription)
      if (subscription.flush()) this.#pending.add(subscription)
    }
    this.#slices.each(sliceOwner, subscriptions, work, { done })
    this.#slices.expedite(sliceOwner)
    if (this.#queuedDeliveries > maxQueuedDeliveries) this.#slices.finish(sliceOwner)
  }

  flushPending(): void {
    const pending = [...this.#pending]
    this.#pending.clear()
    this.each(pending)
  }
}
