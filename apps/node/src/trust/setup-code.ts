import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Clock } from '../platform/clock.ts'
import { groupCode, normaliseCode, randomCode } from './crockford.ts'
import { readPrivateText, writePrivately } from './private-files.ts'
import { addressKey, RateLimiter } from './rate-limit.ts'
import { secretsEqual } from './tokens.ts'

/** 8 digits of 5 bits: 40 bits. */
export const setupCodeCharacters = 8
const codeCharacters = setupCodeCharacters
/** A person who mistypes has five tries and then one in half a minute. */
const perRemote = { burst: 5, perSecond: 1 / 30, maxKeys: 1000 }
/** All addresses together get 1 attempt per second on average, which covers 1 in 10 million of the possible codes per day. */
const overall = { burst: 60, perSecond: 1, maxKeys: 1 }
const everybody = 'all'

/**
 * The one-time code that proves, at the first boot, that the person who sets the node up can read its console. It is kept
 * in a file, so that it survives restarts until it is used.
 */
export class SetupCode {
  readonly #file: string
  readonly #perRemote: RateLimiter
  readonly #overall: RateLimiter
  #code: string | null = null

  constructor(dataFolder: string, clock: Pick<Clock, 'monotonic'>) {
    this.#file = join(dataFolder, 'setup-code')
    this.#perRemote = new RateLimiter(perRemote, clock)
    this.#overall = new RateLimiter(overall, clock)
  }

  /**
   * The code, `XXXX-XXXX`, for the console; made when there is none yet.
   * @throws TrustFileError when the file cannot be read or written, or others may read it
   */
  async open(): Promise<string> {
    const kept = normaliseCode(readPrivateText(this.#file) ?? '', codeCharacters)
    const code = kept === null ? randomCode(codeCharacters) : groupCode(kept)
    if (kept === null) await writePrivately(this.#file, `${code}\n`)
    this.#code = code
    return code
  }

  /**
   * Passes when `typed` is the code. Nothing is used up: call `finish` when the set-up is done.
   * @param remote address of the client that sends it
   * @throws HoldfastError `already-set-up` when the code was never opened or is finished, `locked-out` after too many
   *   wrong tries, `wrong-code`
   */
  check(typed: string, remote: string): void {
    const code = this.#code
    if (code === null) throw new HoldfastError('already-set-up', 'This node is already set up: sign in.')
    const key = addressKey(remote)
    this.#take(key)
    const digits = normaliseCode(typed, codeCharacters)
    if (digits === null || !secretsEqual(groupCode(digits), code)) {
      throw new HoldfastError('wrong-code', 'The set-up code is wrong: check it on the node console.')
    }
    this.#forgive(key)
  }

  /**
   * Returns the code for a check in which the client does not send it. Each call counts as an attempt until `forgive` is called.
   * @throws HoldfastError `already-set-up`, `locked-out`
   */
  attempt(remote: string): { code: string; forgive: () => void } {
    const code = this.#code
    if (code === null) throw new HoldfastError('already-set-up', 'This node is already set up: sign in.')
    const key = addressKey(remote)
    this.#take(key)
    return { code, forgive: () => this.#forgive(key) }
  }

  /** Invalidates the code permanently. */
  finish(): void {
    this.#code = null
    rmSync(this.#file, { force: true })
  }

  /** Refunds a correct attempt, because the upload of a backup sends the code thousands of times. */
  #forgive(key: string): void {
    this.#perRemote.forgive(key)
    this.#overall.giveBack(everybody)
  }

  /** Counts a try. @throws HoldfastError `locked-out` */
  #take(key: string): void {
    if (this.#perRemote.take(key) && this.#overall.take(everybody)) return
    const seconds = Math.ceil(Math.max(this.#perRemote.waitMs(key), this.#overall.waitMs(everybody)) / 1000)
    throw new HoldfastError('locked-out', `Too many wrong set-up codes: try again in ${seconds} seconds.`)
  }
}
