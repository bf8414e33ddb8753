/**
 * Decides when each subscription runs again.
 *
 * 1. A change marks the subscriptions that depend on its topic.
 * 2. Each waits a moment, so that a burst causes 1 run. Those of 1 change are spread over time, so that it never occupies the node.
 * 3. A hidden tab's subscription stays marked until the tab is shown.
 * 4. A change during a run marks the subscription again, even if that run has only just found the dependency.
 */
import type { Clock } from '../../platform/clock.ts'
import type { Topic } from './topics.ts'

export const pacing = {
  /** The wait after a change. */
  gatherMs: 50,
  /** The shortest time between 2 runs of a subscription. */
  gapMs: 500,
  /** A large result extends that time, to stay below this rate. */
  bytesPerSecond: 8 * 1024,
  maxGapMs: 10_000,
  /** The time between the subscriptions of 1 change. */
  stepMs: 2,
  /** The same if the client then fetches the result over HTTP, which may need a TLS handshake. */
  fetchStepMs: 10,
  /** Below the limit of `setTimeout`. */
  maxWaitMs: 24 * 3_600_000,
} as const

/** The result of a run, as far as it decides on the next one. */
export interface Run {
  topics: readonly Topic[]
  /** The result changes by itself after this time. */
  expiresInMs: number
  sentBytes: number
}

export interface Subscriber {
  /** Whether runs wait for `resume`. */
  isPaused(): boolean
  /** Resolves when the run may start. */
  turn(isFirst: boolean): Promise<void>
  /** Never rejects. Null ends the subscription. */
  run(): Promise<Run | null>
  delayMs: number
  /** Whether the client fetches each result itself. */
  fetches: boolean
}

/** Subscriptions refer to this instead of the topic, so that thousands of them share 1 string. */
interface Dependents {
  topic: Topic
  subscriptions: Set<Subscription>
}

export class Subscription {
  readonly subscriber: Subscriber
  dependsOn: readonly Dependents[] = []
  /** The changes since the current run began; null between runs. */
  missed: ReadonlySet<Topic>[] | null = null
  state: 'current' | 'paused' | 'queued' | 'ended' = 'queued'
  timer: NodeJS.Timeout | undefined
  dueAt = Number.POSITIVE_INFINITY
  notBefore = 0

  constructor(subscriber: Subscriber) {
    this.subscriber = subscriber
  }
}

export class Subscriptions {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #byTopic = new Map<Topic, Dependents>()
  readonly #running = new Set<Subscription>()
  /** The next free time for a subscription whose result has expired. */
  #expiredSlotAt = 0

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  get isEmpty(): boolean {
    return this.#byTopic.size === 0 && this.#running.size === 0
  }

  /** Whether a change of the topic would cause a run. */
  isWatched(topic: Topic): boolean {
    return [...(this.#byTopic.get(topic)?.subscriptions ?? [])].some(
      ({ subscriber }) => !subscriber.isPaused(),
    )
  }

  /** Runs the subscriber now, and after each change. */
  add(subscriber: Subscriber): Subscription {
    const subscription = new Subscription(subscriber)
    void this.#run(subscription, true)
    return subscription
  }

  end(subscription: Subscription): void {
    subscription.state = 'ended'
    clearTimeout(subscription.timer)
    this.#depend(subscription, [])
  }

  resume(subscription: Subscription): void {
    if (subscription.state === 'paused') void this.#run(subscription)
  }

  changed(topics: ReadonlySet<Topic>): void {
    for (const { missed } of this.#running) missed?.push(topics)
    for (const topic of topics) {
      let waitMs = 0
      for (const subscription of this.#byTopic.get(topic)?.subscriptions ?? [])
        if (this.#mark(subscription, waitMs)) waitMs += stepOf(subscription)
    }
  }

  /** @returns whether a run is due because of it */
  #mark(subscription: Subscription, waitMs: number): boolean {
    if (subscription.state !== 'current') return false
    if (subscription.subscriber.isPaused()) {
      subscription.state = 'paused'
      return false
    }
    const now = this.#clock.monotonic()
    const delayMs = Math.max(pacing.gatherMs, subscription.subscriber.delayMs, subscription.notBefore - now)
    if (now + delayMs + waitMs < subscription.dueAt) {
      subscription.dueAt = now + delayMs + waitMs
      clearTimeout(subscription.timer)
      subscription.timer = setTimeout(() => void this.#run(subscription), delayMs + waitMs).unref()
    }
    return true
  }

  /** A handover expires everybody's result at the same moment. */
  #expire(subscription: Subscription): void {
    const now = this.#clock.monotonic()
    const slotAt = Math.max(now, this.#expiredSlotAt)
    if (this.#mark(subscription, slotAt - now)) this.#expiredSlotAt = slotAt + stepOf(subscription)
  }

  async #run(subscription: Subscription, isFirst = false): Promise<void> {
    const { subscriber } = subscription
    const hasEnded = () => subscription.state === 'ended'
    clearTimeout(subscription.timer)
    subscription.dueAt = Number.POSITIVE_INFINITY
    subscription.state = !isFirst && subscriber.isPaused() ? 'paused' : 'queued'
    if (subscription.state === 'paused') return
    await subscriber.turn(isFirst)
    if (hasEnded()) return
    const missed: ReadonlySet<Topic>[] = []
    subscription.missed = missed
    this.#running.add(subscription)
    const run = await subscriber.run()
    this.#running.delete(subscription)
    subscription.missed = null
    if (run === null || hasEnded()) return this.end(subscription)
    subscription.state = 'current'
    this.#depend(subscription, run.topics)
    const gapMs = Math.min(pacing.maxGapMs, (1000 * run.sentBytes) / pacing.bytesPerSecond)
    if (!isFirst) subscription.notBefore = this.#clock.monotonic() + Math.max(pacing.gapMs, gapMs)
    if (missed.some((topics) => run.topics.some((topic) => topics.has(topic)))) this.#mark(subscription, 0)
    else if (Number.isFinite(run.expiresInMs)) {
      const waitMs = Math.min(run.expiresInMs, pacing.maxWaitMs)
      subscription.timer = setTimeout(() => this.#expire(subscription), waitMs).unref()
    }
  }

  #depend(subscription: Subscription, topics: readonly Topic[]): void {
    const previous = subscription.dependsOn
    if (previous.length === topics.length && previous.every(({ topic }, i) => topic === topics[i])) return
    for (const { topic, subscriptions } of previous)
      if (subscriptions.delete(subscription) && subscriptions.size === 0) this.#byTopic.delete(topic)
    subscription.dependsOn = topics.map((topic) => {
      const dependents = this.#byTopic.get(topic) ?? { topic, subscriptions: new Set() }
      dependents.subscriptions.add(subscription)
      this.#byTopic.set(topic, dependents)
      return dependents
    })
  }
}

const stepOf = ({ subscriber }: Subscription): number =>
  subscriber.fetches ? pacing.fetchStepMs : pacing.stepMs
