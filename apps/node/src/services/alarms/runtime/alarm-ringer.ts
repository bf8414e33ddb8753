import { type AlarmRef, type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Priority } from '@holdfast/api/contract/names'
import type { Clock } from '../../../platform/clock.ts'
import type { AlarmFeed, AlarmListener } from './alarm-feed.ts'

const repeatLimits = {
  urgent: { minMs: 5000, maxMs: 60_000 },
  other: { minMs: 60_000, maxMs: 3_600_000 },
} as const
const repeatsPerDeadline = 5
const reminderGapMs = 5000

export function repeatIntervalMs(priority: Priority, withinMs: number): number {
  const { minMs, maxMs } = repeatLimits[priority === 'urgent' ? 'urgent' : 'other']
  return Math.min(maxMs, Math.max(minMs, withinMs / repeatsPerDeadline))
}

export interface RingingAlarm {
  ref: AlarmRef
  intervalMs: number
  /** Null: the user is no longer a member of the channel. */
  viewFor(personNo: number): AlarmView | null
  /** Whether the user's notification rules allow a repeat now. */
  notifies(personNo: number): boolean
}

interface Recipient {
  /** IDs of the alarms that the user has not answered, oldest first. */
  alarms: Set<string>
  /** Monotonic time of the next repeat. */
  dueAt: number
  /** Monotonic time before which no further reminder rings. */
  remindAt: number
}

/** Schedules repeats per user, so that a user is rung once per interval however many alarms are open. */
export class AlarmRinger implements AlarmFeed {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #alarms = new Map<string, { alarm: RingingAlarm; waiting: Set<number> }>()
  readonly #recipients = new Map<number, Recipient>()
  readonly #listeners = new Set<AlarmListener>()

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  listen(listener: AlarmListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  waitingFor(personNo: number): readonly AlarmView[] {
    return this.#alarmsOf(personNo).flatMap((alarm) => alarm.viewFor(personNo) ?? [])
  }

  /** Replaces the users for whom an alarm waits. The message itself is the first ring. */
  set(alarm: RingingAlarm, personNos: readonly number[]): void {
    const id = alarmId(alarm.ref)
    const waiting = this.#alarms.get(id)?.waiting ?? new Set<number>()
    this.#alarms.set(id, { alarm, waiting })
    const dueAt = this.#clock.monotonic() + alarm.intervalMs
    for (const personNo of personNos) {
      if (waiting.has(personNo)) continue
      waiting.add(personNo)
      const recipient = this.#recipients.get(personNo) ?? { alarms: new Set(), dueAt, remindAt: -Infinity }
      recipient.alarms.add(id)
      recipient.dueAt = Math.min(recipient.dueAt, dueAt)
      this.#recipients.set(personNo, recipient)
    }
    const kept = new Set(personNos)
    this.end(
      id,
      [...waiting].filter((personNo) => !kept.has(personNo)),
    )
  }

  /** The alarm no longer waits for these users. */
  end(id: string, personNos: readonly number[]): void {
    const known = this.#alarms.get(id)
    if (known === undefined) return
    const ended = personNos.filter((personNo) => known.waiting.delete(personNo))
    if (known.waiting.size === 0) this.#alarms.delete(id)
    for (const personNo of ended) {
      const alarms = this.#recipients.get(personNo)?.alarms
      alarms?.delete(id)
      if (alarms?.size === 0) this.#recipients.delete(personNo)
    }
    if (ended.length > 0) for (const listener of this.#listeners) listener.ended(known.alarm.ref, ended)
  }

  /** Brings the next repeat forward for these users, or for everyone who has not answered this alarm. */
  remind(id: string, personNos?: readonly number[]): void {
    const now = this.#clock.monotonic()
    for (const personNo of personNos ?? this.#alarms.get(id)?.waiting ?? []) {
      const recipient = this.#recipients.get(personNo)
      if (recipient === undefined || recipient.dueAt <= Math.max(now, recipient.remindAt)) continue
      recipient.dueAt = Math.max(now, recipient.remindAt)
      recipient.remindAt = recipient.dueAt + reminderGapMs
    }
  }

  ringDue(): void {
    const now = this.#clock.monotonic()
    for (const [personNo, recipient] of this.#recipients) {
      if (recipient.dueAt > now) continue
      const alarms = this.#alarmsOf(personNo)
      recipient.dueAt = now + alarms.reduce((ms, { intervalMs }) => Math.min(ms, intervalMs), Infinity)
      const views = alarms.flatMap((alarm) => (alarm.notifies(personNo) && alarm.viewFor(personNo)) || [])
      if (views.length > 0) for (const listener of this.#listeners) listener.ring(personNo, views)
    }
  }

  #alarmsOf(personNo: number): RingingAlarm[] {
    const ids = this.#recipients.get(personNo)?.alarms ?? []
    return [...ids].flatMap((id) => this.#alarms.get(id)?.alarm ?? [])
  }
}
