import { setTimeout as sleep } from 'node:timers/promises'

const probeEveryMs = 500

/**
 * A member that hears no majority must not compete for the address while the majority holds it: a firewall can cut the
 * members from each other, and leave both sides reachable by clients. ARP still passes then, and shows the other holder.
 */
export class Vacancy {
  /** No device has answered for the address during this isolation. */
  isFound = false
  readonly #isInUse: (address: string) => Promise<boolean>
  #search: AbortController | null = null

  constructor(isInUse: (address: string) => Promise<boolean>) {
    this.#isInUse = isInUse
  }

  /** Probes until the address is vacant. This node must not hold it meanwhile. */
  search(address: string): void {
    if (this.#search !== null) return
    this.#search = new AbortController()
    void this.#probe(address, this.#search.signal)
  }

  reset(): void {
    this.#search?.abort()
    this.#search = null
    this.isFound = false
  }

  async #probe(address: string, signal: AbortSignal): Promise<void> {
    // A failed probe counts as vacant, because 2 holders are better than none.
    while (!signal.aborted && (await this.#isInUse(address).catch(() => false)))
      await sleep(probeEveryMs, null, { ref: false })
    if (!signal.aborted) this.isFound = true
  }
}
