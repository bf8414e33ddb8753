import { randomBytes } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { FairQueue } from '../platform/fair-queue.ts'
import type { Logger } from '../platform/logger.ts'
import { ThreadCalls } from '../platform/thread-calls.ts'
import { threadUrl } from '../platform/thread-url.ts'
import type { HashCalls } from './hash-thread.ts'

/**
 * OWASP Password Storage Cheat Sheet, argon2id with m = 19 MB, t = 2, p = 1: about 20 ms of one core. The library's
 * default algorithm is argon2id; its constant is a `const enum`, which type stripping cannot import.
 */
const parameters = { memoryCost: 19 * 1024, timeCost: 2, parallelism: 1, outputLen: 32 } as const
/** In the PHC string format. */
const currentPrefix = `$argon2id$v=19$m=${parameters.memoryCost},t=${parameters.timeCost},p=${parameters.parallelism}$`
const saltBytes = 16

export const passwordLimits = {
  /** The queue length per rank. At about 20 ms per hash, the last request waits just over 1 s. Further ones get `busy`. */
  waitingHashes: 64,
} as const
/** The thread stops after this idle time, which frees its 10 MB. */
const restAfterMs = 30_000

/** The queue priority. `known` is served first: users who are signed in, or who sign in from a source that they have used before. */
export type Rank = 'known' | 'stranger'

/** Hashes and verifies passwords one at a time, in a low-priority thread. Waiting requests are served round-robin by `who`. */
export class Passwords {
  readonly #thread: ThreadCalls<HashCalls>
  #isRunning = false
  readonly #waiting: Record<Rank, FairQueue<() => void>> = {
    known: new FairQueue(() => 1),
    stranger: new FairQueue(() => 1),
  }

  constructor(logger: Logger) {
    this.#thread = new ThreadCalls<HashCalls>({
      url: threadUrl('hash-thread', import.meta.url),
      name: 'holdfast-hash',
      data: null,
      logger,
      restAfterMs,
    })
  }

  stop(): Promise<void> {
    return this.#thread.stop()
  }

  /**
   * @returns the hash with its parameters and salt (PHC string)
   * @throws HoldfastError `busy` when too many hashes wait
   */
  async hash(password: string, who: string): Promise<string> {
    return this.#inTurn({ rank: 'known', who }, () =>
      this.#thread.ask('hash', { password: prepare(password), parameters }),
    )
  }

  /**
   * Whether the password matches the stored hash. Pass null for a user who does not exist or has no password: the result is false and
   * takes just as long, so that timing does not reveal which names exist.
   * @throws HoldfastError `busy` if too many requests are waiting
   */
  async verify(
    stored: string | null,
    password: string,
    asked: { rank?: Rank; who: string },
  ): Promise<boolean> {
    const question = { stored: stored ?? impossibleHash(), password: prepare(password) }
    return this.#inTurn(asked, () => this.#thread.ask('verify', question))
  }

  /** Whether a stored hash was made with other parameters than today's; it is replaced at the next login. */
  needsRehash(stored: string): boolean {
    return !stored.startsWith(currentPrefix)
  }

  async #inTurn<T>(
    { rank = 'known', who }: { rank?: Rank; who: string },
    work: () => Promise<T>,
  ): Promise<T> {
    if (this.#isRunning) await this.#turn(rank, who)
    this.#isRunning = true
    try {
      return await work()
    } finally {
      // The slot passes directly to the next waiter, so that a new request cannot jump the queue.
      const { known, stranger } = this.#waiting
      const [next] = (known.length > 0 ? known : stranger).take({ items: 1, size: 1 })
      if (next !== undefined) next()
      else this.#isRunning = false
    }
  }

  #turn(rank: Rank, who: string): Promise<void> {
    const waiting = this.#waiting[rank]
    // A known user with nothing queued is always admitted, so that nobody can fill the queue for everyone. Unauthenticated clients get no
    // such exception, because they can claim any identity.
    const hasRoom =
      waiting.length < passwordLimits.waitingHashes || (rank === 'known' && waiting.of(who) === 0)
    if (!hasRoom)
      throw new HoldfastError('busy', 'too many sign-ins are in progress: try again in a few seconds')
    return new Promise((resolve) => waiting.push(who, resolve))
  }
}

/** The same text typed on different systems can differ in code points (NIST SP 800-63B, section 5.1.1.2). */
function prepare(password: string): string {
  return password.normalize('NFKC')
}

/** A hash with the current parameters that no password matches, because its digest is random. */
function impossibleHash(): string {
  const part = (bytes: number) => randomBytes(bytes).toString('base64').replace(/=+$/, '')
  const { memoryCost, timeCost, parallelism, outputLen } = parameters
  return `$argon2id$v=19$m=${memoryCost},t=${timeCost},p=${parallelism}$${part(saltBytes)}$${part(outputLen)}`
}
