import * as z from 'zod'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Clock } from '../../../platform/clock.ts'

const storageKey = 'alarmAges'
const savedSchema = z.record(z.string(), z.array(z.tuple([z.number(), z.number()])))

export type AgeStore = Pick<NodeValues, 'read' | 'note'>

/**
 * How long this node has known each open alarm (step 0) and each of its escalation steps. Only the monotonic clock is used, and
 * downtime does not count.
 */
export class AlarmAges {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #store: AgeStore
  /** Monotonic start times by alarm ID and step. */
  readonly #starts = new Map<string, Map<number, number>>()
  #isStoreEmpty = true

  constructor(clock: Pick<Clock, 'monotonic'>, store: AgeStore) {
    this.#clock = clock
    this.#store = store
  }

  load(): void {
    const now = this.#clock.monotonic()
    const saved = savedSchema.safeParse(this.#store.read(storageKey)?.value).data ?? {}
    for (const [id, ages] of Object.entries(saved))
      this.#starts.set(id, new Map(ages.map(([step, ageMs]) => [step, now - ageMs])))
    this.#isStoreEmpty = this.#starts.size === 0
  }

  /** Starts counting, unless it already does. */
  begin(id: string, step: number): void {
    const starts = this.#starts.get(id) ?? new Map<number, number>()
    if (!starts.has(step)) starts.set(step, this.#clock.monotonic())
    this.#starts.set(id, starts)
  }

  ageMs(id: string, step = 0): number {
    const start = this.#starts.get(id)?.get(step)
    return start === undefined ? 0 : this.#clock.monotonic() - start
  }

  forget(id: string): void {
    this.#starts.delete(id)
  }

  keepOnly(isOpen: (id: string) => boolean): void {
    for (const id of this.#starts.keys()) if (!isOpen(id)) this.#starts.delete(id)
  }

  save(): void {
    const now = this.#clock.monotonic()
    if (this.#isStoreEmpty && this.#starts.size === 0) return
    const saved = [...this.#starts].map(([id, starts]) => [
      id,
      [...starts].map(([step, start]) => [step, Math.floor(now - start)]),
    ])
    this.#store.note(storageKey, Object.fromEntries(saved))
    this.#isStoreEmpty = this.#starts.size === 0
  }
}
