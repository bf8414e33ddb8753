import type { DropReason, InputActivity, RefusedSender } from '@holdfast/api/contract/node-config'
import type { Clock } from '../../../platform/clock.ts'
import { type Lru, lru } from '../../../platform/lru.ts'
import type { ProtocolName, Sender } from './alarm.ts'

/** Combinations of address and reason that are kept per protocol. */
export const maxRefusedSenders = 20

/** The latest traffic of each input, in memory. */
export class Activity {
  readonly #clock: Pick<Clock, 'now'>
  readonly #received = new Map<ProtocolName, InputActivity['lastReceived']>()
  /** By address and reason, the oldest first. */
  readonly #refused = new Map<ProtocolName, Lru<string, RefusedSender>>()

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  received({ protocol, address }: Sender, program: string): void {
    this.#received.set(protocol, { at: this.#clock.now(), address, program })
  }

  refused({ protocol, address }: Sender, reason: DropReason): void {
    const senders = this.#refused.get(protocol) ?? lru<string, RefusedSender>(maxRefusedSenders)
    this.#refused.set(protocol, senders)
    const key = `${address} ${reason}`
    const count = (senders.get(key)?.count ?? 0) + 1
    senders.set(key, { address, reason, count, lastAt: this.#clock.now() })
  }

  of(protocol: ProtocolName): InputActivity {
    return {
      lastReceived: this.#received.get(protocol) ?? null,
      refused: [...(this.#refused.get(protocol)?.values() ?? [])],
    }
  }
}
