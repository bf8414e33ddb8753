import { type LineClass, type LineSettings, lineClasses } from '@holdfast/api/contract/edges'
import type { Clock } from '../../platform/clock.ts'

const minuteMs = 60_000
const hourMinutes = 60

type Bytes = Record<LineClass, number>
const none = (): Bytes => ({ urgent: 0, text: 0, marks: 0, files: 0 })

/** What this end has sent within the last hour, by class, and what an administrator allows it. It outlives a line that is cut. */
export class LinkUsage {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #settings: () => LineSettings
  #minutes: { minute: number; bytes: Bytes }[] = []

  constructor(clock: Pick<Clock, 'monotonic'>, settings: () => LineSettings) {
    this.#clock = clock
    this.#settings = settings
  }

  spend(kind: LineClass, bytes: number): void {
    const minute = this.#minute()
    const last = this.#minutes.at(-1)
    if (last?.minute === minute) last.bytes[kind] += bytes
    else this.#minutes = [...this.#recent(), { minute, bytes: { ...none(), [kind]: bytes } }]
  }

  lastHour(): Bytes {
    const sum = none()
    for (const { bytes } of this.#recent()) for (const kind of lineClasses) sum[kind] += bytes[kind]
    return sum
  }

  /** Whether a class has had what it may have in an hour. */
  isUsedUp(kind: LineClass): boolean {
    const allowed = this.allowedBytes(kind)
    return allowed !== null && this.lastHour()[kind] >= allowed
  }

  /** What a class may have in an hour; null: it has no bound. */
  allowedBytes(kind: LineClass): number | null {
    const kb = kind === 'urgent' ? null : this.#settings().hourlyKb[kind]
    return kb === null ? null : kb * 1024
  }

  #minute(): number {
    return Math.floor(this.#clock.monotonic() / minuteMs)
  }

  #recent(): { minute: number; bytes: Bytes }[] {
    const now = this.#minute()
    return this.#minutes.filter(({ minute }) => now - minute < hourMinutes)
  }
}
