import type { SearchAnswer, SearchQuestion } from '../../../reader/protocol.ts'
import type { Reader } from '../../../reader/reader.ts'
import type { Budgets } from '../budgets/budgets.ts'

/** Looks for words in messages. Each person has a budget of the time that it takes, because all messages are read by one thread. */
export class Searches {
  readonly #reader: Pick<Reader, 'askFor'>
  readonly #budgets: Pick<Budgets, 'demand' | 'hold' | 'spend'>

  constructor(reader: Pick<Reader, 'askFor'>, budgets: Pick<Budgets, 'demand' | 'hold' | 'spend'>) {
    this.#reader = reader
    this.#budgets = budgets
  }

  /** @throws HoldfastError `rate-limited` */
  async find(question: SearchQuestion, personId: string): Promise<SearchAnswer> {
    // What it costs is known afterwards.
    this.#budgets.demand('searching', personId, 0)
    const release = this.#budgets.hold('searches', personId)
    try {
      const found = await this.#reader.askFor(personId, 'search', question)
      this.#budgets.spend('searching', personId, found.ms)
      return found
    } finally {
      release()
    }
  }
}
