/** The background activities of the demo, which end together. */
import { setMaxListeners } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Fetch } from '@holdfast/api/client/api'
import type { NodeTrust } from '@holdfast/api/client/node'
import { between, type Random } from '../wording.ts'

/** The demo's node, as its clients reach it. */
export interface Site {
  url: string
  trust: NodeTrust & { ca: string }
  fetch: Fetch
}

export class Simulation {
  readonly random: Random
  private readonly onTrouble: (error: Error) => void
  private readonly end = new AbortController()
  private readonly running = new Set<Promise<void>>()

  /** @param onTrouble receives each failure; the demo continues */
  constructor(random: Random, onTrouble: (error: Error) => void) {
    this.random = random
    this.onTrouble = onTrouble
    // Every pager and every pause listens.
    setMaxListeners(0, this.end.signal)
  }

  get signal(): AbortSignal {
    return this.end.signal
  }

  /** Waits for a random time in the range. @throws when the simulation stops */
  pause([minMs, maxMs]: readonly [number, number]): Promise<void> {
    return sleep(between(this.random, minMs, maxMs), undefined, { signal: this.signal })
  }

  /** A failure, such as that of a device which the visitor has revoked, ends only this action. */
  async attempt(action: () => Promise<unknown>): Promise<void> {
    try {
      await action()
    } catch (error) {
      if (!this.signal.aborted) this.onTrouble(error instanceof Error ? error : new Error(String(error)))
    }
  }

  /** Runs the activity in the background. */
  spawn(activity: () => Promise<unknown>): void {
    const running = this.attempt(activity).finally(() => this.running.delete(running))
    this.running.add(running)
  }

  /** Runs the activity after each pause, until the simulation stops. */
  every(pauseMs: readonly [number, number], activity: () => Promise<unknown>): void {
    this.spawn(async () => {
      for (;;) {
        await this.pause(pauseMs)
        await this.attempt(activity)
      }
    })
  }

  async stop(): Promise<void> {
    this.end.abort()
    while (this.running.size > 0) await Promise.all(this.running)
  }
}
