/**
 * The facility's time: what every entry carries, and by what everything is deleted, ended, locked and issued. No clock is
 * believed because it says something:
 *
 * 1. `now` goes on from the newest entry by the time that has passed since, and follows the clock where it agrees.
 * 2. A clock that was set is followed once others have said the same for a while, or a person confirms it.
 * 3. `certain` is the time that has been reached for sure: the hours in which a machine was off are not counted until
 *    others have said the same for a day, or a person confirms it. It decides what is deleted and which sessions end.
 */
import type { Clock, MachineClock } from '../platform/clock.ts'
import type { Logger } from '../platform/logger.ts'

const minuteMs = 60_000
const dayMs = 1440 * minuteMs
/** Readings that differ by less are the same time. */
const sameMs = 5 * minuteMs
/** How long others must say the same before a clock that was set is followed, and before its time is certain. */
export const followAfterMs = 10 * minuteMs
export const certainAfterMs = dayMs
/** A machine that was off for longer than this is more likely to have a wrong clock. */
export const longestOffMs = 366 * dayMs
/** Time ahead of the clock passes a little slower, until the clock has caught up. */
const aheadPace = 0.98

/** What is read from the clocks. */
export interface Reading {
  /** Milliseconds since 1970. */
  at: number
  /** Whether others say the same: a majority of the nodes, or a time server. */
  isBacked: boolean
}

/** What a process that restarts on a running machine goes on from. */
export interface KeptTime {
  /** Linux's id of this start of the machine. */
  boot: string
  /** The facility's time and the certain one when the machine had been up for `upMs`. */
  at: number
  certain: number
  upMs: number
}

export class FacilityTime implements Clock {
  readonly #clock: MachineClock
  readonly #logger: Logger
  readonly #kept: KeptTime | null
  readonly #boot: string
  #read: () => Reading
  /** Whether a time server keeps this machine's clock. */
  hasServer = false
  /** The newest entry's time, and when it was heard (monotonic). */
  #newest = { at: 0, heardMs: 0 }
  /** The time that is followed, as of the latest look. */
  #steady: { at: number; monotonicMs: number; upMs: number }
  #certain: number
  /** Whether the steady time came from a clock, and not only from the newest entry. */
  #isRead = false
  /** What the clocks read minus the machine's uptime: constant until somebody sets them. */
  #offset: number | null = null
  /** Uptime since which others have said the same. */
  #backedSince: number | null = null

  constructor(options: { clock: MachineClock; logger: Logger; boot?: string; kept?: KeptTime | null }) {
    const { clock } = options
    this.#clock = clock
    this.#logger = options.logger
    this.#boot = options.boot ?? ''
    this.#kept = options.kept ?? null
    this.#read = () => ({ at: clock.now(), isBacked: false })
    this.#steady = { at: clock.now(), monotonicMs: clock.monotonic(), upMs: clock.uptime() }
    this.#certain = this.#steady.at
  }

  /** Reads the time from more than this machine's clock. */
  readFrom(read: () => Reading): void {
    this.#read = read
  }

  /** Goes on from the newest entry of the state, 0 when there is none. */
  begin(newestAt: number): void {
    const { clock, kept } = { clock: this.#clock, kept: this.#kept }
    const [monotonicMs, upMs] = [clock.monotonic(), clock.uptime()]
    this.#newest = { at: newestAt, heardMs: monotonicMs }
    const read = this.#read().at
    const sameBoot = kept !== null && kept.boot !== '' && kept.boot === this.#boot && kept.upMs <= upMs
    const passed = sameBoot ? upMs - kept.upMs : 0
    this.#steady = { at: sameBoot ? kept.at + passed : newestAt || read, monotonicMs, upMs }
    this.#isRead = sameBoot || newestAt === 0
    // A state may be stamped ahead, and a clock may be: the earlier one is the safe one.
    this.#certain = kept === null ? Math.min(newestAt || read, read) : kept.certain + passed
    this.look()
  }

  /** Takes note of an entry's time. */
  heard(at: number): void {
    this.#newest = { at, heardMs: this.#clock.monotonic() }
  }

  /** At an edge node: home says what time it is, which counts more than this machine's clock. */
  follow(at: number): void {
    if (Math.abs(this.now() - at) > sameMs) {
      this.#certain = Math.min(this.certain(), at)
      this.#steady = { at, monotonicMs: this.#clock.monotonic(), upMs: this.#clock.uptime() }
    }
    this.heard(at)
  }

  /** Milliseconds since 1970, never before the newest entry. */
  now(): number {
    const monotonicMs = this.#clock.monotonic()
    const expected = this.#steady.at + monotonicMs - this.#steady.monotonicMs
    const read = this.#read().at
    const own = Math.abs(read - expected) <= sameMs ? read : expected
    const { at, heardMs } = this.#newest
    return Math.round(Math.max(own, at + (monotonicMs - heardMs) * aheadPace))
  }

  monotonic(): number {
    return this.#clock.monotonic()
  }

  /** The time that has been reached for sure, ms since 1970. */
  certain(): number {
    return Math.round(this.#certain + this.#clock.monotonic() - this.#steady.monotonicMs)
  }

  /**
   * Whether something that was given until a time is over. A clock that is ahead must not end it early, and a machine that
   * was off for long must not keep it for ever: twice its time is the most.
   */
  isOver({ createdAt, expiresAt }: { createdAt: number; expiresAt: number }): boolean {
    return expiresAt <= this.certain() || expiresAt + (expiresAt - createdAt) <= this.now()
  }

  /** What the clocks say, whether it is followed or not. */
  get read(): number {
    return this.#read().at
  }

  /** How far the clocks are from the facility's time, ms; 0: they are followed. */
  get offMs(): number {
    const off = this.read - this.now()
    return Math.abs(off) <= sameMs ? 0 : off
  }

  /** A person says that the clocks are right. */
  confirm(): void {
    const { at } = this.#read()
    this.#steady = { at, monotonicMs: this.#clock.monotonic(), upMs: this.#clock.uptime() }
    this.#certain = at
    this.#isRead = true
  }

  /** Compares the clocks with the time that has passed; called every few seconds. */
  look(): void {
    const [monotonicMs, upMs] = [this.#clock.monotonic(), this.#clock.uptime()]
    // The machine may have slept, which only its uptime counts.
    const passed = upMs - this.#steady.upMs
    const expected = this.#steady.at + passed
    const { at, isBacked } = this.#read()
    const backedMs = this.#backedFor(at - upMs, isBacked || this.hasServer, upMs)
    const step = at - expected
    const isPlausible = !this.#isRead && step >= -sameMs && step <= longestOffMs
    // An earlier time does no harm, because nothing is dated before the newest entry.
    const isEarlier = step < 0 && isBacked
    const follows = Math.abs(step) <= sameMs || isPlausible || isEarlier || backedMs >= followAfterMs
    this.#steady = { at: follows ? at : expected, monotonicMs, upMs }
    this.#isRead ||= follows
    this.#certain = backedMs >= certainAfterMs ? at : Math.min(this.#certain + passed, this.now())
  }

  /** What to keep for the next start of this process. */
  keep(): KeptTime {
    const { at, upMs } = this.#steady
    return { boot: this.#boot, at, certain: this.#certain, upMs }
  }

  /** For how long others have said the same as the clocks, ms. */
  #backedFor(offset: number, isBacked: boolean, upMs: number): number {
    const step = this.#offset === null ? 0 : offset - this.#offset
    this.#offset = offset
    if (Math.abs(step) > sameMs) {
      this.#logger.warn({ stepMs: Math.round(step) }, 'the clock was set')
      this.#backedSince = null
    }
    if (isBacked) this.#backedSince ??= upMs
    else this.#backedSince = null
    return this.#backedSince === null ? 0 : upMs - this.#backedSince
  }
}
