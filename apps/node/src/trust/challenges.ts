import { createHmac, randomBytes } from 'node:crypto'
import type { Clock } from '../platform/clock.ts'
import { ReplayGuard } from './replay-guard.ts'
import { secretsEqual } from './tokens.ts'

/** Long enough for a user to find their security key and touch it. */
const challengeMs = 5 * 60_000
/** Limits on the valid responses remembered within that time, per user or passkey and in total. */
const answers = { keepMs: challengeMs, perOwner: 100, inAll: 50_000, few: 10 }
const randomSize = 24

/**
 * Issues single-use challenges. Each contains its issue time and is signed, so outstanding challenges use no memory, however many are
 * requested.
 */
export class Challenges {
  readonly #key = randomBytes(32)
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #answered: ReplayGuard

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
    this.#answered = new ReplayGuard(answers, clock)
  }

  /** base64url. */
  make(): string {
    const text = `${Math.floor(this.#clock.monotonic()).toString(36)}.${randomBytes(randomSize).toString('base64url')}`
    return Buffer.from(`${text}.${this.#sign(text)}`).toString('base64url')
  }

  /** Whether this process issued the challenge and it has not expired. */
  isOpen(challenge: string): boolean {
    const [time = '', random = '', signature = ''] = Buffer.from(challenge, 'base64url').toString().split('.')
    if (!secretsEqual(signature, this.#sign(`${time}.${random}`))) return false
    return this.#clock.monotonic() - Number.parseInt(time, 36) < challengeMs
  }

  /**
   * Consumes the challenge. Returns false if this owner has already used it.
   * @param owner who responded. Use is tracked per owner, because another owner would need a different signature.
   */
  take(challenge: string, owner: string): boolean {
    return this.#answered.admit(owner, challenge)
  }

  #sign(text: string): string {
    return createHmac('sha256', this.#key).update(text).digest('base64url')
  }
}
