import { faketimeLibrary } from '../lab/clock.ts'

/**
 * Calendar time for the child processes that work on a fixture. Each process starts at an absolute time (libfaketime), so
 * certificates, sessions and retention do not depend on the machine's date.
 */
export class FixtureClock {
  #offsetMs: number

  /** @param startMs ms since 1970 */
  constructor(startMs: number) {
    this.#offsetMs = startMs - performance.now()
  }

  now(): number {
    return Math.round(this.#offsetMs + performance.now())
  }

  /** Affects only processes that start afterwards. */
  advance(ms: number): void {
    this.#offsetMs += ms
  }

  /** The environment of a process that starts now. */
  get env(): Record<string, string> {
    return {
      LD_PRELOAD: faketimeLibrary(),
      FAKETIME: `@${new Date(this.now()).toISOString().slice(0, 19).replace('T', ' ')}`,
      TZ: 'UTC',
      DONT_FAKE_MONOTONIC: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      NO_FAKE_STAT: '1',
    }
  }
}
