import type { Keepalived } from './keepalived.ts'

/** Per rank. It keeps 2 isolated holders that have yielded to each other from returning together. */
const holdOffSeconds = 2

/**
 * A member that hears no majority must not compete for the address while the majority holds it: a firewall can cut the
 * members from each other, and leave both sides reachable by clients. ARP still passes then, and shows the other holder.
 */
export class Vacancy {
  readonly #keepalived: Pick<Keepalived, 'setProbing' | 'latestProbe'>
  readonly #uptimeSeconds: () => number
  /** Earlier probes do not count; null: this node is not isolated. */
  #since: number | null = null
  #isVacant: boolean | null = null

  constructor(keepalived: Pick<Keepalived, 'setProbing' | 'latestProbe'>, uptimeSeconds: () => number) {
    this.#keepalived = keepalived
    this.#uptimeSeconds = uptimeSeconds
  }

  /**
   * Whether this isolated node may hold the address. Until the first probe, a holder keeps it, because the other members
   * may have lost power, and equipment would then send its alarms to nobody.
   */
  check({ isHolder, rank }: { isHolder: boolean; rank: number }): boolean {
    this.#since ??= this.#uptimeSeconds()
    this.#keepalived.setProbing(true)
    const probe = this.#keepalived.latestProbe
    if (probe !== null && probe.startedAt >= this.#since) {
      this.#isVacant = !probe.isAnswered
      if (isHolder && probe.isAnswered) this.#since = this.#uptimeSeconds() + rank * holdOffSeconds
    }
    return this.#isVacant ?? isHolder
  }

  reset(): void {
    this.#keepalived.setProbing(false)
    this.#since = null
    this.#isVacant = null
  }
}
