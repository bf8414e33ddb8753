/**
 * Who may use how much of the line of an edge node. Where the line has a bound for an hour, the text that somebody causes is
 * counted in thousandths of it, so that nobody gets the whole.
 *
 * - A person's calls and live data, in both directions: `lineCalls`.
 * - A person's entries: `lineMessages` and `lineUrgent`. An open page does not use these up.
 * - What a short call makes home send to the site as entries, which home counts as `lineCalls`.
 * - The past of channels that come to the site, which home counts: `linePast`.
 * - Entries from elsewhere, once the hour is scarce: home counts them as `lineMessages` of their writers.
 * - What is asked for those of whom no session is known, their requests and whether a token is good: `lineHour` and `allLineHour`. Few such
 *   questions are under way at a time, so that a narrow line is not filled. One that turns out to be a member's becomes theirs.
 */

import { rates } from '@holdfast/api/contract/budgets'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Meter } from '../../edge/link/link-streams.ts'
import { isLoopback } from '../../platform/networks.ts'
import { Places } from '../../platform/places.ts'
import type { Directory, EdgeRecord } from '../../state/directory.ts'
import { addressKey } from '../../trust/rate-limit.ts'
import { type Budgets, everybody } from './budgets.ts'

/** Questions under way; more wait. */
export const underWay = { ofAddress: 4, ofAll: 32 } as const

/** What a stream takes on the line beside its content: the frames that open and end it. */
export const streamBytes = 300

/** When so much of an hour is used, the rest is for those who have had little of it. */
const scarceFrom = 3 / 5

/** What an edge node counts. */
const countedAtEdge = ['lineCalls', 'lineMessages', 'lineUrgent', 'lineHour', 'allLineHour'] as const

const { burst } = rates.lineCalls
/** The size of an answer is not known before, so a call may run into so much debt. */
const overdraft = -burst

/** How much of `lineCalls` has to be left for something to begin, and where it is cut. What a person can do without leaves room for the rest. */
const levels = {
  live: { begins: 0.75 * burst, ends: 0.5 * burst },
  /** The edge node can answer it from its copy. */
  knownHere: { begins: 0.5 * burst, ends: overdraft },
  call: { begins: 0, ends: overdraft },
  signOut: { begins: overdraft, ends: overdraft },
} as const
export type LineUse = keyof typeof levels

export interface LineSharesOptions {
  budgets: Budgets
  /** False: many people come from one address, such as that of a proxy. */
  countsAddresses: boolean
  /** Bytes of text that the line may carry in an hour, each way; null: it has no bound. */
  hourBytes: () => number | null
}

/** Either end of a line. */
interface Line extends Pick<LineSharesOptions, 'hourBytes'> {
  budgets: Pick<Budgets, 'note' | 'spend' | 'waitMs'>
}

/** A question under way. Dispose of it when its answer begins. */
export interface Question extends Disposable {
  /** It takes so many bytes in one direction, if that is more than was counted. */
  takes(bytes: number): void
  /** It took no text: nothing is counted. */
  forgive(): void
  /** Home knows who asked: they pay, unless they are over their own share. */
  passTo(personId: string): void
}

export class LineShares {
  readonly #o: LineSharesOptions
  readonly #ofAddress = new Places(underWay.ofAddress)
  readonly #ofAll = new Places(underWay.ofAll)
  readonly #large = new Places(1)
  /** The bound in whose thousandths the shares are counted. */
  #countedIn = 0

  constructor(options: LineSharesOptions) {
    this.#o = options
  }

  /** Whether the line has a bound for an hour. */
  get isBounded(): boolean {
    return this.#o.hourBytes() !== null
  }

  /**
   * Admits a stream of a person, and gives what counts its bytes.
   * @param bytes what it takes at least
   * @throws HoldfastError `rate-limited`; `too-large` when waiting would not help
   */
  call(personId: string, { use, bytes }: { use: LineUse; bytes: number }): Meter {
    const { budgets } = this.#o
    const hour = this.#hour()
    if (hour !== null) {
      const { begins, ends } = levels[use]
      const waitMs = budgets.waitMs('lineCalls', personId, Math.max(begins, ends + partOf(hour, bytes)))
      if (waitMs === Number.POSITIVE_INFINITY) throw tooLarge()
      if (waitMs > 0) throw budgets.refusal('lineCalls', personId, waitMs)
      budgets.spend('lineCalls', personId, partOf(hour, streamBytes))
    }
    return lineMeter(this.#o, personId, use)
  }

  /** The refusal for a person whose call has ended without an answer; null: their share is not the reason. */
  whyCut(personId: string): HoldfastError | null {
    const { budgets } = this.#o
    if (!this.isBounded || budgets.waitMs('lineCalls', personId, overdraft / 2) === 0) return null
    return budgets.refusal('lineCalls', personId, budgets.waitMs('lineCalls', personId))
  }

  /** Why an entry of a person has to wait; null: it may go home. */
  entryRefusal(personId: string, isUrgent: boolean): HoldfastError | null {
    const { budgets } = this.#o
    const name = entryBudget(isUrgent)
    const waitMs = this.#hour() === null ? 0 : budgets.waitMs(name, personId)
    return waitMs === 0 ? null : budgets.refusal(name, personId, waitMs)
  }

  /** An entry of a person takes so many bytes. */
  entryTakes(personId: string, isUrgent: boolean, bytes: number): void {
    const hour = this.#hour()
    if (hour !== null) this.#o.budgets.spend(entryBudget(isUrgent), personId, partOf(hour, bytes))
  }

  /** One long message can be days of a small bound, so the shares begin again when it is raised. */
  #hour(): number | null {
    const { budgets, hourBytes } = this.#o
    const hour = hourBytes()
    if (hour === null) return null
    if (hour > this.#countedIn) for (const name of countedAtEdge) budgets.refill(name)
    this.#countedIn = hour
    return hour
  }

  /**
   * Resolves when it is the turn of a question of somebody without a session.
   * @param bytes what it takes at least
   * @param mayBeLarge its answer may take much of an hour, so no other such is asked for until that is known
   * @throws HoldfastError `rate-limited`
   */
  async ask(
    remote: string,
    { bytes, mayBeLarge }: { bytes: number; mayBeLarge?: boolean },
  ): Promise<Question> {
    const { budgets, countsAddresses } = this.#o
    const address = countsAddresses && !isLoopback(remote) ? addressKey(remote) : null
    using held = new DisposableStack()
    if (address !== null) held.defer(budgets.hold('lineQuestions', address))
    held.defer(budgets.hold('allLineQuestions', everybody))
    if (address !== null) held.use(await this.#ofAddress.take(address))
    if (mayBeLarge && this.isBounded) held.use(await this.#large.take())
    held.use(await this.#ofAll.take())
    const hour = this.#hour()
    const payers = hour === null ? [] : payersOf(address)
    for (const [name, holder] of payers) budgets.demand(name, holder, 0)
    let counted = 0
    const takes = (all: number) => {
      const more = Math.max(0, partOf(hour ?? 1, all) - counted)
      counted += more
      for (const [name, holder] of payers) budgets.spend(name, holder, more)
    }
    const forgive = () => {
      for (const [name, holder] of payers) budgets.giveBack(name, holder, counted)
      counted = 0
    }
    const passTo = (personId: string) => {
      if (hour === null || budgets.waitMs('lineCalls', personId) > 0) return
      budgets.spend('lineCalls', personId, counted)
      forgive()
    }
    takes(bytes)
    const places = held.move()
    return { takes, forgive, passTo, [Symbol.dispose]: () => places.dispose() }
  }
}

/**
 * Counts the streams of a holder as `lineCalls`. Both ends of the line do: what home sends before it hears that the edge node has cut a
 * stream can be much of an hour.
 */
export function lineMeter({ budgets, hourBytes }: Line, holder: string, use: LineUse = 'call'): Meter {
  return (bytes) => {
    const hour = hourBytes()
    if (hour === null) return true
    const cost = partOf(hour, bytes)
    const fits = budgets.waitMs('lineCalls', holder, levels[use].ends + cost) === 0
    if (fits) budgets.spend('lineCalls', holder, cost)
    else budgets.note('lineCalls', holder)
    return fits
  }
}

/** Under this name home counts what a holder takes of a site's line. With another bound the shares begin again. */
export const holderAt = (holder: string, { name, line }: Pick<EdgeRecord, 'name' | 'line'>): string =>
  `${holder} at ${name}, of ${line.hourlyKb.text} KB`

/**
 * At home: a call is about to store entries that it has not brought along. If it came from a site, they go there, and count as its answer does.
 * @throws HoldfastError `rate-limited`; `too-large` when waiting would not help
 */
export function demandLine(
  { budgets, directory }: { budgets: Budgets; directory: Pick<Directory, 'edgeOf'> },
  { personId, remote }: Pick<Caller, 'personId' | 'remote'>,
  bytes: number,
): void {
  const edge = directory.edgeOf(remote)
  const kb = edge?.line.hourlyKb.text ?? null
  if (edge === undefined || kb === null) return
  const [holder, cost] = [holderAt(personId, edge), partOf(kb * 1024, bytes)]
  // The other half is left for the answer.
  const waitMs = budgets.waitMs('lineCalls', holder, Math.max(0, overdraft / 2 + cost))
  if (waitMs === Number.POSITIVE_INFINITY) throw tooLarge()
  if (waitMs > 0) throw budgets.refusal('lineCalls', holder, waitMs)
  budgets.spend('lineCalls', holder, cost)
}

/** Whose share an entry takes on its way to a site: that of all pasts, or of its writer by number. */
export type Payer = 'past' | number

/** At home: what entries may take of the line to one edge node. */
export interface DeliveryShares {
  /** Whether the line has a bound for an hour. */
  isBounded(): boolean
  /** Whether most of the hour is used. Until then writers have no share, and wait for nothing. */
  isScarce(): boolean
  isOver(payer: Payer): boolean
  takes(payer: Payer, bytes: number): void
}

/**
 * @param usedBytes text that the line has carried to the site within the last hour
 * @param holderOf as `holderAt` names a payer
 */
export function deliveryShares(
  { budgets, hourBytes }: Line,
  { usedBytes, holderOf }: { usedBytes: () => number; holderOf: (payer: Payer) => string },
): DeliveryShares {
  const isBounded = () => hourBytes() !== null
  const isScarce = () => isBounded() && usedBytes() >= scarceFrom * (hourBytes() ?? 0)
  const isCounted = (payer: Payer) => (payer === 'past' ? isBounded() : isScarce())
  const budgetOf = (payer: Payer) => (payer === 'past' ? 'linePast' : 'lineMessages')
  return {
    isBounded,
    isScarce,
    isOver: (payer) => isCounted(payer) && budgets.waitMs(budgetOf(payer), holderOf(payer)) > 0,
    takes: (payer, bytes) => {
      if (!isCounted(payer)) return
      const [name, holder] = [budgetOf(payer), holderOf(payer)] as const
      if (budgets.spend(name, holder, partOf(hourBytes() ?? 1, bytes)) > 0) budgets.note(name, holder)
    },
  }
}

/** In thousandths of the hour. */
const partOf = (hourBytes: number, bytes: number): number => (1000 * bytes) / hourBytes

const entryBudget = (isUrgent: boolean) => (isUrgent ? 'lineUrgent' : 'lineMessages')

const tooLarge = () =>
  new HoldfastError(
    'too-large',
    "This request exceeds the per-user bandwidth quota of this site's link (lineCalls).",
  )

function payersOf(address: string | null): [name: 'lineHour' | 'allLineHour', holder: string][] {
  return address === null
    ? [['allLineHour', everybody]]
    : [
        ['lineHour', address],
        ['allLineHour', everybody],
      ]
}
