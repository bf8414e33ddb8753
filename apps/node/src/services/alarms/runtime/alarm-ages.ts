import * as z from 'zod'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Clock } from '../../../platform/clock.ts'

const storageKey = 'alarmAges'
const uptimeKey = 'alarmUptimeMs'
/** A saved timer whose age is the uptime at which the ages were saved. No alarm has this name. */
const uptimeTimer = 'uptime'
/** A timer outlasts its alarm by this time, so that a fault that returns can resume it. */
const keepUnusedMs = 10 * 60_000
const savedSchema = z.record(z.string(), z.array(z.tuple([z.number(), z.number()])))

export type AgeStore = Pick<NodeValues, 'read' | 'note'>

/**
 * How long this node has known each open alarm (step 0) and each of its escalation steps. Only the monotonic clock is used, and
 * downtime does not count. The ages are saved only after a timer has begun or ended; otherwise, the node saves only its total uptime.
 */
export class AlarmAges {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #store: AgeStore
  /** Monotonic start times by timer and step. A negative step is the length of a deadline. */
  readonly #starts = new Map<string, Map<number, number>>()
  readonly #unusedSince = new Map<string, number>()
  /** The monotonic time at which the total uptime was 0. */
  #uptimeStart: number
  #hasChanged = false

  constructor(clock: Pick<Clock, 'monotonic'>, store: AgeStore) {
    this.#clock = clock
    this.#store = store
    this.#uptimeStart = clock.monotonic()
  }

  load(): void {
    const now = this.#clock.monotonic()
    const { [uptimeTimer]: marker, ...saved } =
      savedSchema.safeParse(this.#store.read(storageKey)?.value).data ?? {}
    const uptimeMs = z.number().safeParse(this.#store.read(uptimeKey)?.value).data ?? 0
    const savedAtMs = marker?.[0]?.[1] ?? uptimeMs
    const laterMs = Math.max(0, uptimeMs - savedAtMs)
    for (const [id, ages] of Object.entries(saved))
      this.#starts.set(id, new Map(ages.map(([step, ageMs]) => [step, now - ageMs - laterMs])))
    this.#uptimeStart = now - savedAtMs - laterMs
    // Later uptime can be added only to ages that were saved with theirs.
    this.#hasChanged = marker === undefined && this.#starts.size > 0
  }

  /** Starts counting, unless it already does. */
  begin(id: string, step: number): void {
    const starts = this.#starts.get(id) ?? new Map<number, number>()
    if (!starts.has(step)) {
      starts.set(step, this.#clock.monotonic())
      this.#hasChanged = true
    }
    this.#starts.set(id, starts)
    this.#unusedSince.delete(id)
  }

  /** Starts a deadline, unless one of this length runs already. A timer's first deadline counts from its step 0. */
  beginDeadline(id: string, withinMs: number): void {
    this.begin(id, 0)
    const starts = this.#starts.get(id)
    const isFirst = ![...(starts?.keys() ?? [])].some((step) => step < 0)
    this.begin(id, -withinMs)
    if (isFirst) starts?.set(-withinMs, starts.get(0) ?? 0)
  }

  /** Continues the deadlines and steps of another timer, wherever they began earlier. */
  adopt(id: string, earlierId: string): void {
    for (const [step, start] of this.#starts.get(earlierId) ?? []) {
      this.begin(id, step)
      const starts = this.#starts.get(id)
      starts?.set(step, Math.min(start, starts.get(step) ?? start))
      this.#hasChanged = true
    }
  }

  has(id: string): boolean {
    return this.#starts.has(id)
  }

  /** The next `begin` counts from 0. */
  reset(id: string): void {
    if (this.#starts.delete(id)) this.#hasChanged = true
  }

  /** Time until the earliest of a timer's deadlines, at most `withinMs`. */
  remainingMs(id: string, withinMs: number): number {
    let remaining = withinMs
    for (const step of this.#starts.get(id)?.keys() ?? [])
      if (step < 0) remaining = Math.min(remaining, -step - this.ageMs(id, step))
    return Math.max(0, Math.ceil(remaining))
  }

  ageMs(id: string, step = 0): number {
    const start = this.#starts.get(id)?.get(step)
    return start === undefined ? 0 : this.#clock.monotonic() - start
  }

  /** Forgets the timers that have been unused for too long for a flapping fault to resume them. */
  sweep(used: ReadonlySet<string>): void {
    const now = this.#clock.monotonic()
    for (const id of this.#starts.keys()) {
      const since = this.#unusedSince.get(id) ?? now
      this.#unusedSince.delete(id)
      if (used.has(id)) continue
      if (now - since > keepUnusedMs) this.reset(id)
      else this.#unusedSince.set(id, since)
    }
  }

  save(): void {
    const now = this.#clock.monotonic()
    const uptimeMs = Math.floor(now - this.#uptimeStart)
    if (!this.#hasChanged && this.#starts.size === 0) return
    if (this.#hasChanged) {
      const saved = [...this.#starts].map(([id, starts]) => [
        id,
        [...starts].map(([step, start]) => [step, Math.floor(now - start)]),
      ])
      this.#store.note(storageKey, { ...Object.fromEntries(saved), [uptimeTimer]: [[0, uptimeMs]] })
      this.#hasChanged = false
    } else this.#store.note(uptimeKey, uptimeMs)
  }
}
