/** Clients that gateways and other processes serve for a node: these tell it, and its overview counts them. */

import * as z from 'zod'
import type { Part } from '../../../data/part.ts'
import type { LinkPeers } from '../../../log/link-peers.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'

export const loadKind = 'load'
const tellMs = 1000
/** Who has told nothing for so long has no connections. */
const silentMs = 3 * tellMs

/** Open connections; entries handed to them and messages stored, since it told last. */
const loadSchema = z.object({ connections: z.uint32(), deliveries: z.uint32(), messages: z.uint32() })
type Load = z.output<typeof loadSchema>

/** Tells while there is something to tell. @param totals with the counts since the start */
export function loadTeller(node: Pick<LinkPeers, 'send'>, totals: () => Load): Part {
  let last: Load = { connections: 0, deliveries: 0, messages: 0 }
  const tell = () => {
    const now = totals()
    const load = {
      ...now,
      deliveries: now.deliveries - last.deliveries,
      messages: now.messages - last.messages,
    }
    last = now
    if (Object.values(load).some((count) => count > 0)) node.send(loadKind, load)
  }
  return { name: 'load', jobs: [new Job({ name: 'load-report', everyMs: tellMs, run: tell })] }
}

export class Loads {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #open = new Map<string, { connections: number; at: number }>()
  #counts = { deliveries: 0, messages: 0 }

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  heard(from: string, payload: unknown): void {
    const load = loadSchema.safeParse(payload).data
    if (load === undefined) return
    this.#open.set(from, { connections: load.connections, at: this.#clock.monotonic() })
    this.#counts.deliveries += load.deliveries
    this.#counts.messages += load.messages
  }

  /** Of all together, since the last call. */
  take(): Load {
    const sum = { ...this.#counts, connections: 0 }
    this.#counts = { deliveries: 0, messages: 0 }
    for (const [from, { connections, at }] of this.#open) {
      if (this.#clock.monotonic() - at > silentMs) this.#open.delete(from)
      else sum.connections += connections
    }
    return sum
  }
}
