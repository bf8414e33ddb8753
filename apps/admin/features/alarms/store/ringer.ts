import type { Alarm } from './alarm.ts'

export const silenceMs = 60_000
/** New alarms within the gap share 1 ring at its end. The gap doubles while they keep arriving. */
const gap = { minMs: 4_000, maxMs: 16_000 }

interface RingerOptions {
  /** Strictest first. */
  waiting(): readonly Alarm[]
  ring(alarm: Alarm): void
  changed(): void
}

/** Decides when this tab rings: it groups the rings of a storm and keeps the user's silence. */
export class Ringer {
  /** From a silence until the next ring or new alarm, a phone shows a bar instead of the full screen. */
  isMinimized = false
  readonly #o: RingerOptions
  /** Keys of the alarms whose ring was deferred. */
  readonly #deferred = new Set<string>()
  #gap: ReturnType<typeof setTimeout> | undefined
  /** A gap after a lower priority does not delay an urgent alarm. */
  #isGapUrgent = false
  #silence: ReturnType<typeof setTimeout> | undefined

  constructor(options: RingerOptions) {
    this.#o = options
  }

  get isSilenced(): boolean {
    return this.#silence !== undefined
  }

  /** An alarm is new, revised or reopened. */
  asked(alarm: Alarm): void {
    this.#endSilence()
    this.isMinimized = false
    if (this.#gap !== undefined && (this.#isGapUrgent || alarm.priority !== 'urgent'))
      this.#deferred.add(alarm.key)
    else {
      this.#ring(alarm)
      this.#startGap(gap.minMs, alarm)
    }
  }

  /** The node has already grouped repeats and reminders. Only a reminder ends a silence. */
  repeat(alarm: Alarm, isReminder = false): void {
    if (isReminder) this.#endSilence()
    if (this.isSilenced) this.#deferred.add(alarm.key)
    else this.#ring(alarm)
  }

  silence(): void {
    this.stop()
    this.isMinimized = true
    for (const { key } of this.#o.waiting()) this.#deferred.add(key)
    this.#silence = setTimeout(() => {
      this.#endSilence()
      this.#ringDeferred()
    }, silenceMs)
    this.#o.changed()
  }

  stop(): void {
    this.#endSilence()
    clearTimeout(this.#gap)
    this.#gap = undefined
  }

  #endSilence(): void {
    clearTimeout(this.#silence)
    this.#silence = undefined
  }

  #startGap(ms: number, rung: Alarm): void {
    clearTimeout(this.#gap)
    this.#isGapUrgent = rung.priority === 'urgent'
    this.#gap = setTimeout(() => {
      this.#gap = undefined
      const next = this.#ringDeferred()
      if (next) this.#startGap(Math.min(ms * 2, gap.maxMs), next)
    }, ms)
  }

  #ringDeferred(): Alarm | undefined {
    const alarm = this.#o.waiting().find(({ key }) => this.#deferred.has(key))
    this.#deferred.clear()
    if (alarm) this.#ring(alarm)
    this.#o.changed()
    return alarm
  }

  #ring(alarm: Alarm): void {
    if (alarm.priority === 'urgent') this.#deferred.clear()
    this.isMinimized = false
    this.#o.ring(alarm)
  }
}
