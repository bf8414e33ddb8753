import type { SearchAnswer, SearchQuestion } from '../../../reader/protocol.ts'
import type { Searcher } from '../../../reader/searcher.ts'
import type { Budgets } from '../budgets/budgets.ts'

/** Looks for words in messages. Each person has a budget of the time that it takes, because all searches share one thread. */
export class Searches {
  readonly #searcher: Pick<Searcher, 'askFor'>
  readonly #budgets: Pick<Budgets, 'demand' | 'hold' | 'spend'>

  constructor(searcher: Pick<Searcher, 'askFor'>, budgets: Pick<Budgets, 'demand' | 'hold' | 'spend'>) {
    this.#searcher = searcher
    this.#budgets = budgets
  }

  /** @throws HoldfastError `rate-limited` */
  async find(question: SearchQuestion, personId: string): Promise<SearchAnswer> {
    // What it costs is known afterwards.
    this.#budgets.demand('searching', personId, 0)
    const release = this.#budgets.hold('searches', personId)
    try {
      const found = await this.#searcher.askFor(personId, 'search', question)
      this.#budgets.spend('searching', personId, found.ms)
      return found
    } finally {
      release()
    }
  }
}
