/**
 * What an edge node asks home for those of whom it knows no session: their requests, and whether a token is good. It cannot tell a member
 * who signs in from anybody else, so both get a part of the line, and the rest stays for those who have signed in.
 *
 * 1. Few questions are under way at a time, so that a narrow line is not filled · 2. where the line has a bound for an hour, each question
 * is counted as a part of that · 3. one that turns out to be a member's is not.
 */
import { isLoopback } from '../../platform/networks.ts'
import { Places } from '../../platform/places.ts'
import { addressKey } from '../../trust/rate-limit.ts'
import { type Budgets, everybody } from './budgets.ts'

/** Questions under way; more wait. */
export const underWay = { ofAddress: 4, ofAll: 32 } as const

export interface LineStrangersOptions {
  budgets: Budgets
  /** False: many people come from one address, such as that of a proxy. */
  countsAddresses: boolean
  /** Bytes of text that the line may carry in an hour, each way; null: it has no bound. */
  hourBytes: () => number | null
}

/** A question under way. Dispose of it when its answer begins. */
export interface Question extends Disposable {
  /** It takes so many bytes in one direction, if that is more than was counted. */
  takes(bytes: number): void
  /** Home knows who asked: nothing is counted. */
  forgive(): void
}

export class LineStrangers {
  readonly #o: LineStrangersOptions
  readonly #ofAddress = new Places(underWay.ofAddress)
  readonly #ofAll = new Places(underWay.ofAll)
  readonly #large = new Places(1)

  constructor(options: LineStrangersOptions) {
    this.#o = options
  }

  /** Whether the line has a bound for an hour. */
  get isBounded(): boolean {
    return this.#o.hourBytes() !== null
  }

  /**
   * Resolves when it is the turn of a question.
   * @param bytes what it takes at least
   * @param mayBeLarge its answer may take much of an hour, so no other such is asked for until that is known
   * @throws HoldfastError `rate-limited`
   */
  async ask(
    remote: string,
    { bytes, mayBeLarge }: { bytes: number; mayBeLarge?: boolean },
  ): Promise<Question> {
    const { budgets, countsAddresses, hourBytes } = this.#o
    const address = countsAddresses && !isLoopback(remote) ? addressKey(remote) : null
    using held = new DisposableStack()
    if (address !== null) held.defer(budgets.hold('lineQuestions', address))
    held.defer(budgets.hold('allLineQuestions', everybody))
    if (address !== null) held.use(await this.#ofAddress.take(address))
    if (mayBeLarge && this.isBounded) held.use(await this.#large.take())
    held.use(await this.#ofAll.take())
    const hour = hourBytes()
    const payers = hour === null ? [] : payersOf(address)
    for (const [name, holder] of payers) budgets.demand(name, holder, 0)
    let counted = 0
    const takes = (all: number) => {
      const more = Math.max(0, (1000 * all) / (hour ?? 1) - counted)
      counted += more
      for (const [name, holder] of payers) budgets.spend(name, holder, more)
    }
    const forgive = () => {
      for (const [name, holder] of payers) budgets.giveBack(name, holder, counted)
      counted = 0
    }
    takes(bytes)
    const places = held.move()
    return { takes, forgive, [Symbol.dispose]: () => places.dispose() }
  }
}

function payersOf(address: string | null): [name: 'lineHour' | 'allLineHour', holder: string][] {
  return address === null
    ? [['allLineHour', everybody]]
    : [
        ['lineHour', address],
        ['allLineHour', everybody],
      ]
}
