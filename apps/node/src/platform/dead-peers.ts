/**
 * Cuts TCP connections whose peer has stopped acknowledging data. Linux itself retransmits for about 15 minutes, sends no keepalive
 * probes meanwhile, and Node.js cannot set TCP_USER_TIMEOUT. The kernel's retry counters are therefore polled.
 */
import type { Socket } from 'node:net'
import { Job } from './jobs/job.ts'
import { readTcpStates } from './tcp-table.ts'

/** A connection is cut at the last of `checks` in a row that find it retrying. */
export const deadPeerLimits = {
  /** 40 s to 50 s after the first unacknowledged byte. */
  node: { checkMs: 10_000, checks: 5, minRetries: 3 },
  /** 12 s to 16 s after it. Behind a relay, only this cut tells the node that a pager has not received an alarm. */
  relay: { checkMs: 4000, checks: 4, minRetries: 2 },
} as const

type Limits = (typeof deadPeerLimits)[keyof typeof deadPeerLimits]

export class DeadPeers {
  readonly job: Job
  readonly #limits: Limits
  readonly #sockets = new Set<Socket>()
  #suspects = new Map<Socket, { retries: number; checks: number }>()

  constructor(limits: Limits = deadPeerLimits.node) {
    this.#limits = limits
    this.job = new Job({ name: 'dead-connections', everyMs: limits.checkMs, run: () => this.check() })
  }

  watch(socket: Socket): void {
    if (socket.destroyed) return
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
  }

  async check(): Promise<void> {
    const previous = this.#suspects
    this.#suspects = new Map()
    for (const [socket, { retries }] of await readTcpStates(this.#sockets, (state) => state.retries > 0)) {
      // An acknowledgement resets the kernel's counter.
      const known = previous.get(socket)
      const checks = known !== undefined && known.retries <= retries ? known.checks + 1 : 1
      if (checks >= this.#limits.checks && retries >= this.#limits.minRetries) socket.destroy()
      else this.#suspects.set(socket, { retries, checks })
    }
  }
}
