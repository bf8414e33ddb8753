import { setTimeout as sleep } from 'node:timers/promises'
import type { ProbeResult } from './probe.ts'

const probeEveryMs = 500

/**
 * A member that hears no majority must not compete for the address while the majority holds it: a firewall can cut the
 * members from each other, and leave both sides reachable by clients. ARP still passes then, and shows the other holder.
 */
export class Vacancy {
  /** No device has answered for the address during this isolation. */
  isFound = false
  readonly #probe: (address: string) => Promise<ProbeResult>
  #search: AbortController | null = null

  constructor(probe: (address: string) => Promise<ProbeResult>) {
    this.#probe = probe
  }

  /** Probes until the address is vacant. This node must not hold it meanwhile. */
  search(address: string): void {
    if (this.#search !== null) return
    this.#search = new AbortController()
    void this.#run(address, this.#search.signal)
  }

  reset(): void {
    this.#search?.abort()
    this.#search = null
    this.isFound = false
  }

  async #run(address: string, signal: AbortSignal): Promise<void> {
    for (let answersTcp = false; !signal.aborted; await sleep(probeEveryMs, null, { ref: false })) {
      // A failed probe counts as vacant, because 2 holders are better than none.
      const result = await this.#probe(address).catch(() => 'none')
      answersTcp ||= result === 'tcp'
      // No firewall hides a holder that has answered before, so its ARP entry is outdated.
      if (result === 'none' || (result === 'arp' && answersTcp)) break
    }
    if (!signal.aborted) this.isFound = true
  }
}
