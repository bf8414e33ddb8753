import { type HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'

/** A client that goes on after so many refusals does not wait for its answers, and is not held to an order. */
const mostRefused = 2 * limits.inflightSends

/**
 * Keeps the writes of one connection in their order when one is refused for now. Those that were on their way behind it would be
 * stored before it, so they are refused too, until the client sends a refused one again.
 */
export class WriteOrder {
  #refusal: HoldfastError | null = null
  readonly #refused = new Set<string>()

  /** @throws HoldfastError the refusal of an earlier write, which has not come again */
  admit(id: string): void {
    if (this.#refusal === null) return
    if (!this.#refused.has(id) && this.#refused.size < mostRefused) throw this.#refusal
    this.#refusal = null
    this.#refused.clear()
  }

  refused(id: string, error: HoldfastError): void {
    if (!isTransient(error.code)) return
    this.#refusal = error
    this.#refused.add(id)
  }
}
