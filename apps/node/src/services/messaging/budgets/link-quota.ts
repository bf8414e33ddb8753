/**
 * Divides the hourly text cap of an edge link. The edge node counts, in thousandths of the cap, one quota for each user (`lineCalls`)
 * and one for all unauthenticated clients (`allLineHour`). A link without a cap has no quotas.
 */
import { rates } from '@holdfast/api/contract/budgets'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Meter } from '../../../edge/link/link-streams.ts'
import { isLoopback } from '../../../platform/networks.ts'
import { Turns } from '../../../platform/turns.ts'
import { addressKey } from '../../../trust/rate-limit.ts'
import { type Budgets, everybody } from './budgets.ts'

/** Unauthenticated requests in flight, so that they cannot saturate a slow link. Further ones wait. */
export const maxInFlight = { perAddress: 4, total: 32 } as const

/** The frames that open and close a stream, or that ask for a token's session. */
const overheadBytes = 300

/** The size of a response is not known in advance, so a stream is aborted only this far below 0. */
const overdraft = -100
const reserve = rates.lineCalls.burst / 2

/** The balance that a stream needs to start, and the balance at which it is aborted. */
const thresholds = {
  /** An open page must leave quota for messages, and the edge node can answer from its replica instead. */
  replicated: { start: reserve, abort: overdraft },
  call: { start: 0, abort: overdraft },
  signOut: { start: overdraft, abort: overdraft },
} as const
export type StreamPurpose = keyof typeof thresholds

export interface LinkQuotaOptions {
  budgets: Budgets
  /** False if many people share one address, such as a proxy's. */
  countsAddresses: boolean
  /** The hourly text cap; null: there is none. */
  capBytes: () => number | null
}

/** A `personId` of null stands for all unauthenticated clients. */
export class LinkQuota {
  readonly #o: LinkQuotaOptions
  readonly #perAddress = new Turns(Infinity, maxInFlight.perAddress)
  readonly #total = new Turns(Infinity, maxInFlight.total)
  #previousCapBytes = 0

  constructor(options: LinkQuotaOptions) {
    this.#o = options
  }

  get hasCap(): boolean {
    return this.#o.capBytes() !== null
  }

  /** Null if the quota has at least `balance` left. */
  refusal(personId: string | null, balance = 0): HoldfastError | null {
    if (this.#capBytes() === null) return null
    const { budgets } = this.#o
    const waitMs = budgets.waitMs(...accountOf(personId), balance)
    if (waitMs === 0) return null
    return waitMs === Number.POSITIVE_INFINITY ? tooLarge() : budgets.refusal(...accountOf(personId), waitMs)
  }

  charge(personId: string | null, bytes: number): void {
    const cost = this.#cost(bytes)
    if (cost > 0) this.#o.budgets.spend(...accountOf(personId), cost)
  }

  /**
   * Admits a stream of at least `minBytes`, and returns the meter that charges its bytes.
   * @throws HoldfastError `rate-limited`; `too-large` if waiting would not help
   */
  admitStream(personId: string | null, purpose: StreamPurpose, minBytes: number): Meter {
    const { start, abort } = thresholds[purpose]
    const refusal = this.refusal(personId, Math.max(start, abort + this.#cost(minBytes)))
    if (refusal !== null) throw refusal
    this.charge(personId, overheadBytes)
    return (bytes) => {
      if (this.refusal(personId, abort + this.#cost(bytes)) !== null) return false
      this.charge(personId, bytes)
      return true
    }
  }

  /**
   * Waits until an unauthenticated request may cross the link. Dispose of the result when the response begins.
   * @throws HoldfastError `rate-limited` if too many are waiting
   */
  async takeSlot(remote: string): Promise<Disposable> {
    const { budgets, countsAddresses } = this.#o
    const address = countsAddresses && !isLoopback(remote) ? addressKey(remote) : null
    using held = new DisposableStack()
    if (address !== null) held.defer(budgets.hold('lineQuestions', address))
    held.defer(budgets.hold('allLineQuestions', everybody))
    if (address !== null) held.use(await this.#perAddress.take(address))
    held.use(await this.#total.take())
    return held.move()
  }

  /** As `takeSlot`, for asking the core about an unknown token, which anybody can invent. */
  async admitLookup(remote: string): Promise<Disposable> {
    using held = new DisposableStack()
    held.use(await this.takeSlot(remote))
    this.admitStream(null, 'call', 0)
    return held.move()
  }

  #cost(bytes: number): number {
    const capBytes = this.#capBytes()
    return capBytes === null ? 0 : (1000 * bytes) / capBytes
  }

  /** One long message can cost days of a small cap, so raising the cap refills the quotas. */
  #capBytes(): number | null {
    const capBytes = this.#o.capBytes()
    if (capBytes === null) return null
    if (capBytes > this.#previousCapBytes)
      for (const name of ['lineCalls', 'allLineHour'] as const) this.#o.budgets.refill(name)
    this.#previousCapBytes = capBytes
    return capBytes
  }
}

const accountOf = (personId: string | null): [name: 'lineCalls' | 'allLineHour', holder: string] =>
  personId === null ? ['allLineHour', everybody] : ['lineCalls', personId]

const tooLarge = () =>
  new HoldfastError(
    'too-large',
    "This request exceeds the bandwidth quota of this site's link. An administrator can raise the limit.",
  )
