import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Clock } from '../../../platform/clock.ts'
import { lru } from '../../../platform/lru.ts'
import { randomToken } from '../../../platform/random.ts'
import type { FactorKey } from '../factors/factor-key.ts'

/** Used values that a node remembers; the oldest is dropped. */
const maxUsed = 10_000

export type Opened<T> = T & { id: string; expiresAt: number }

/** Short-lived sign-in state that the client holds in encrypted form, so that any core node can continue the sign-in. */
export class SealedState<T extends object> {
  readonly #key: Pick<FactorKey, 'seal' | 'unseal'>
  readonly #clock: Pick<Clock, 'now'>
  readonly #kind: string
  readonly #lifetimeMs: number
  readonly #used = lru<string, true>(maxUsed)
  /** Kept apart, so that failing attempts cannot push a used value out. */
  readonly #inUse = new Set<string>()

  constructor(
    { key, clock }: { key: Pick<FactorKey, 'seal' | 'unseal'>; clock: Pick<Clock, 'now'> },
    kind: string,
    lifetimeMs: number,
  ) {
    this.#key = key
    this.#clock = clock
    this.#kind = kind
    this.#lifetimeMs = lifetimeMs
  }

  seal(value: T): Promise<string> {
    const opened: Opened<T> = { ...value, id: randomToken(), expiresAt: this.#clock.now() + this.#lifetimeMs }
    return this.#key.seal(JSON.stringify(opened), this.#kind)
  }

  /** @throws HoldfastError `wrong-code` */
  open(sealed: string): Opened<T> {
    let opened: Opened<T>
    try {
      opened = JSON.parse(this.#key.unseal(sealed, this.#kind)) as Opened<T>
    } catch (error) {
      // A HoldfastError concerns the node's key, not the value.
      throw error instanceof HoldfastError ? error : notStartedHere()
    }
    if (opened.expiresAt > this.#clock.now()) return opened
    throw new HoldfastError(
      'wrong-code',
      `The sign-in was not completed within ${this.#lifetimeMs / 60_000} minutes. Sign in again.`,
    )
  }

  /** Runs `action` unless this node has already used the value. A failed action leaves it unused. */
  async useOnce<Result>({ id }: Opened<T>, action: () => Promise<Result>): Promise<Result> {
    if (this.#used.has(id) || this.#inUse.has(id))
      throw new HoldfastError('wrong-code', 'This sign-in was already used. Sign in again.')
    this.#inUse.add(id)
    try {
      const result = await action()
      this.#used.set(id, true)
      return result
    } finally {
      this.#inUse.delete(id)
    }
  }
}

export const notStartedHere = () =>
  new HoldfastError('wrong-code', 'This sign-in was not started in this browser tab. Sign in again.')
