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
  /** Hashes waiting, of each rank; at about 20 ms each the last one waits little over a second. More are refused with `busy`. */
  waitingHashes: 64,
} as const
/** The thread's 10 MB are given back when nobody signs in for a while. */
const restAfterMs = 30_000

/** Who is served first when many wait: people who sign in from where they have before, and those who are signed in. */
export type Rank = 'known' | 'stranger'

/** Hashes and checks passwords, one at a time, in a thread of low priority. Those who wait take turns, by `who` asks. */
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
   * Whether the password belongs to the stored hash. For a person who does not exist, or has no password, pass null: it
   * answers false and takes the same time, so that names cannot be found out by the clock.
   * @throws HoldfastError `busy` when too many hashes wait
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
      // The turn goes straight to the next, so that nobody who comes now is before them.
      const { known, stranger } = this.#waiting
      const [next] = (known.length > 0 ? known : stranger).take({ items: 1, size: 1 })
      if (next !== undefined) next()
      else this.#isRunning = false
    }
  }

  #turn(rank: Rank, who: string): Promise<void> {
    const waiting = this.#waiting[rank]
    // Nobody fills it for all: people who have nothing waiting always have room, and strangers could be anybody.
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

/** A hash that no password has, in today's parameters: its digest is random. */
function impossibleHash(): string {
  const part = (bytes: number) => randomBytes(bytes).toString('base64').replace(/=+$/, '')
  const { memoryCost, timeCost, parallelism, outputLen } = parameters
  return `$argon2id$v=19$m=${memoryCost},t=${timeCost},p=${parallelism}$${part(saltBytes)}$${part(outputLen)}`
}
