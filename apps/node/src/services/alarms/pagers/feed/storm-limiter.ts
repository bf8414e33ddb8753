/** Limits how often a phone rings, by grouping the pages that exceed a rate. */
import type { Clock } from '../../../../platform/clock.ts'
import { priorityOf } from './notifications.ts'
import type { Page } from './pages.ts'

/** Urgent messages have their own token bucket, so that a lively conversation cannot delay them. */
const stormLimits = { urgentBurst: 5, otherBurst: 10, refillMs: 5000 } as const

export interface PageGroup {
  count: number
  /** The first of those with the highest priority; an alarm takes precedence. */
  top: Page
  /** The same among the pages that are not alarms. It replaces `top` if the alarms end while the group is held. */
  topMessage: Page | null
  newest: Page
}

const rank = ({ entry, isAlarm, hasEnded }: Page): number =>
  hasEnded ? 0 : priorityOf(entry.priority, isAlarm) * 2 + Number(isAlarm)

const higher = (top: Page | null, page: Page): Page => (top === null || rank(page) > rank(top) ? page : top)

export function addToGroup(group: PageGroup | null, page: Page): PageGroup {
  const { count = 0, top = null, topMessage = null } = group ?? {}
  return {
    count: count + 1,
    top: higher(top, page),
    topMessage: page.isAlarm ? topMessage : higher(topMessage, page),
    newest: page,
  }
}

export class StormLimiter {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #deliver: (group: PageGroup, wasHeld: boolean) => void
  /** For each bucket, the time at which it is full again. */
  readonly #fullAt = { urgent: Number.NEGATIVE_INFINITY, other: Number.NEGATIVE_INFINITY }
  #held: PageGroup | null = null
  #timer: NodeJS.Timeout | null = null

  constructor(clock: Pick<Clock, 'monotonic'>, deliver: (group: PageGroup, wasHeld: boolean) => void) {
    this.#clock = clock
    this.#deliver = deliver
  }

  add(page: Page): void {
    if (this.#take(page)) {
      // Held pages go first: the cursor must not pass them.
      this.#flush()
      this.#deliver(addToGroup(null, page), false)
      return
    }
    this.#held = addToGroup(this.#held, page)
    this.#timer ??= setTimeout(() => {
      if (this.#held !== null) this.#take(this.#held.top)
      this.#flush()
    }, stormLimits.refillMs)
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
    this.#held = null
  }

  #take(page: Page): boolean {
    const isUrgent = page.entry.priority === 'urgent' && !page.hasEnded
    // A page that is no more important than the held ones waits for their group.
    if (this.#held !== null && page !== this.#held.top && rank(page) <= rank(this.#held.top)) return false
    const [bucket, burst] = isUrgent
      ? (['urgent', stormLimits.urgentBurst] as const)
      : (['other', stormLimits.otherBurst] as const)
    const now = this.#clock.monotonic()
    const fullAt = Math.max(now, this.#fullAt[bucket]) + stormLimits.refillMs
    if (fullAt - now > burst * stormLimits.refillMs + 1) return false
    this.#fullAt[bucket] = fullAt
    return true
  }

  #flush(): void {
    const held = this.#held
    this.stop()
    if (held !== null) this.#deliver(held, true)
  }
}
