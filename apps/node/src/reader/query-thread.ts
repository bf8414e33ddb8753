import { HoldfastError } from '@holdfast/api/contract/errors'
import { FairQueue } from '../platform/fair-queue.ts'
import { type CallTable, ThreadCalls } from '../platform/thread-calls.ts'

/** Queries that are with the thread at once: it has the next one while an answer is on its way. */
const atOnce = 2
/** Queries that wait; more are refused. */
const mostWaiting = 20_000

/** The main thread's side of a thread that all users share. */
export class QueryThread<Calls extends CallTable> extends ThreadCalls<Calls> {
  private asked = 0
  private readonly turns = new FairQueue<() => void>(() => 1)

  /**
   * Owners take turns, so that one with many queries does not hold up the others.
   * @param owner a user's ID, or `background`
   * @throws HoldfastError as `ask`
   */
  async askFor<N extends keyof Calls & string>(
    owner: string,
    name: N,
    question: Calls[N]['question'],
  ): Promise<Calls[N]['answer']> {
    if (this.turns.length >= mostWaiting)
      throw new HoldfastError('busy', 'The node is overloaded; try again in a moment.')
    if (this.asked < atOnce) this.asked += 1
    else await new Promise<void>((resolve) => this.turns.push(owner, resolve))
    try {
      return await this.ask(name, question)
    } finally {
      const [next] = this.turns.take({ items: 1, size: 1 })
      if (next) next()
      else this.asked -= 1
    }
  }
}
