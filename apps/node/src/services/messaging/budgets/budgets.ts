import {
  type BudgetName,
  type Rate,
  type RateName,
  rates,
  type ShareName,
  shares,
} from '@holdfast/api/contract/budgets'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Directory } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { RateLimiter } from '../../../trust/rate-limit.ts'

/** Bytes that count as one more frame. */
export const bytesPerFrame = 16 * 1024
/** The holder of what is there for all together. */
export const everybody = 'everybody'
/** What the budget `steps` counts. */
const stepsOf = { frame: 1, call: 4 } as const
/** The shortest rest: what gathers meanwhile is stored in one transaction. */
const leastRestMs = 20
/** People and addresses whose use is remembered; the quietest are forgotten first, and have a full budget again. */
const maxHolders = 20_000
/** The log names a holder who is over a budget at most so often. */
const noteEvery = { burst: 1, perSecond: 1 / 60, maxKeys: 1000 }

/** Ordinary use reaches these, so their refusals name the reason. */
const linkRefusals: Partial<Record<BudgetName, (end: string) => string>> = {
  lineCalls: (end) =>
    `You have used your bandwidth quota at this site ${end}. An administrator can raise the limit.`,
  allLineHour: (end) => `This site's bandwidth quota for users who are not signed in is used up ${end}.`,
}

export interface BudgetsOptions {
  clock: Clock
  logger: Logger
  /** How many times the budget of a person this one has. */
  factorOf: (personId: string) => number
}

/** Counts who uses how much of this node; contract/budgets.ts has the amounts and the reasons. */
export class Budgets {
  /** How often somebody was refused or held up, by budget. */
  readonly exceeded = Object.fromEntries(
    [...Object.keys(rates), ...Object.keys(shares)].map((name) => [name, 0]),
  ) as Record<BudgetName, number>
  readonly #o: BudgetsOptions
  readonly #rates: Record<RateName, RateLimiter>
  readonly #held = Object.fromEntries(Object.keys(shares).map((name) => [name, new Map()])) as Record<
    ShareName,
    Map<string, number>
  >
  readonly #notes: RateLimiter

  constructor(options: BudgetsOptions) {
    const { clock } = options
    this.#o = options
    this.#rates = Object.fromEntries(
      Object.entries(rates).map(([name, { burst, perSecond }]) => [
        name,
        new RateLimiter({ burst, perSecond, maxKeys: maxHolders }, clock),
      ]),
    ) as Record<RateName, RateLimiter>
    this.#notes = new RateLimiter(noteEvery, clock)
  }

  /** Spends what was used already. Milliseconds until the holder is within the budget again; 0: it is. */
  spend(name: RateName, holder: string, cost = 1): number {
    return this.#rates[name].charge(holder, cost / this.#factor(name, holder))
  }

  /** Everybody has the whole of a budget again. */
  refill(name: RateName): void {
    this.#rates[name].forgiveAll()
  }

  /** Something of a person was carried out. Milliseconds until the next may be; 0: at once. Nothing is wrong then, so the log is not told. */
  step(personId: string, what: keyof typeof stepsOf): number {
    const waitMs = this.spend('steps', personId, stepsOf[what])
    if (waitMs === 0) return 0
    this.exceeded.steps += 1
    return Math.max(waitMs, leastRestMs)
  }

  /** Milliseconds until the holder is within the budget, with so much `left` of it; 0: it is. */
  waitMs(name: RateName, holder: string, left = 0): number {
    return this.#rates[name].waitMs(holder, left)
  }

  /**
   * Spends before the work is done.
   * @throws HoldfastError `rate-limited` for a holder who is over the budget; nothing is spent then
   */
  demand(name: RateName, holder: string, cost = 1): void {
    const waitMs = this.waitMs(name, holder)
    if (waitMs > 0) throw this.refusal(name, holder, waitMs)
    this.spend(name, holder, cost)
  }

  /**
   * Holds `amount` of a share until the function that it returns is called.
   * @throws HoldfastError `rate-limited` when the holder has too much of it already
   */
  hold(name: ShareName, holder: string, amount = 1): () => void {
    const held = this.#held[name]
    const before = held.get(holder) ?? 0
    if (before + amount > shares[name].atOnce) throw this.refusal(name, holder, shareRetryMs)
    held.set(holder, before + amount)
    let isHeld = true
    return () => {
      if (!isHeld) return
      isHeld = false
      const left = (held.get(holder) ?? 0) - amount
      if (left > 0) held.set(holder, left)
      else held.delete(holder)
    }
  }

  /** Notes that somebody is over a budget, and gives the error that tells them. */
  refusal(name: BudgetName, holder: string, retryAfterMs: number): HoldfastError {
    this.note(name, holder)
    const seconds = Math.max(1, Math.round(retryAfterMs / 1000))
    const wait = seconds < 120 ? `${seconds} s` : `${Math.ceil(seconds / 60)} min`
    const text =
      linkRefusals[name]?.(`(${name}); try again in ${wait}`) ??
      `Rate limit exceeded (${name}); try again in ${wait}.`
    return new HoldfastError('rate-limited', text, { retryAfterMs })
  }

  /** Counts that somebody is refused or held up, and now and then tells the log who. */
  note(name: BudgetName, holder: string): void {
    this.exceeded[name] += 1
    if (this.#notes.take(`${name} ${holder}`))
      this.#o.logger.warn({ budget: name, holder }, 'rate limit or quota exceeded')
  }

  #factor(name: RateName, holder: string): number {
    const { of, isSameForServices }: Rate = rates[name]
    return of === 'person' && !isSameForServices ? this.#o.factorOf(holder) : 1
  }
}

/** When a share may be free again: its holder knows better. */
const shareRetryMs = 1000

/** `factorOf` by the facility's settings: a service gets a multiple of what a person gets. */
export const budgetFactors = (directory: Directory) => (personId: string) =>
  directory.people.get(personId)?.kind === 'service' ? facilitySettings(directory).serviceBudget : 1
