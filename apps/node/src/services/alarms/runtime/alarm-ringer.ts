import { type AlarmRef, type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Priority } from '@holdfast/api/contract/names'
import type { Clock } from '../../../platform/clock.ts'
import { firstOf } from '../../../platform/first-of.ts'
import type { AlarmFeed, AlarmListener, RingCause } from './alarm-feed.ts'

const repeatLimits = {
  urgent: { minMs: 5000, maxMs: 60_000 },
  other: { minMs: 60_000, maxMs: 3_600_000 },
} as const
const repeatsPerDeadline = 5
const reminderGapMs = 5000
/** Per repeat, user and queue, so that the work does not depend on the number of open alarms. */
const ringLimits = { views: 10, examined: 50 } as const

export function repeatIntervalMs(priority: Priority, withinMs: number): number {
  const { minMs, maxMs } = repeatLimits[priority === 'urgent' ? 'urgent' : 'other']
  return Math.min(maxMs, Math.max(minMs, withinMs / repeatsPerDeadline))
}

export interface RingingAlarm {
  ref: AlarmRef
  /** Infinity: it does not repeat. */
  intervalMs: number
  /** A changed text does not ask again. */
  hasReadings?: boolean
  /** Null: the user is no longer a member of the channel. */
  viewFor(personNo: number): AlarmView | null
}

interface Known {
  alarm: RingingAlarm
  waiting: Set<number>
  /** A change of this value asks everyone again. */
  content: string
  queue: 'urgent' | 'other'
}

interface Recipient {
  /** IDs of the alarms that the user has not answered, in the order of their next repeats. */
  urgent: Set<string>
  other: Set<string>
  /** The number of these alarms for each repeat interval. */
  intervals: Map<number, number>
  /** IDs of the alarms with a pending reminder. */
  reminders: Map<string, RingCause> | null
  /** Monotonic time of the next repeat. */
  dueAt: number
  /** Monotonic time before which no further reminder rings. */
  remindAt: number
}

/** Schedules repeats per user, so that a user is rung once per interval however many alarms are open. */
export class AlarmRinger implements AlarmFeed {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #alarms = new Map<string, Known>()
  readonly #recipients = new Map<number, Recipient>()
  readonly #listeners = new Set<AlarmListener>()
  /** The users whom the latest `set` asked. */
  #asked: { id: string; personNos: readonly number[] } | null = null

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  listen(listener: AlarmListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  waitingIds(personNo: number): string[] {
    const { urgent = [], other = [] } = this.#recipients.get(personNo) ?? {}
    return [...urgent, ...other]
  }

  isWaiting(id: string, personNo: number): boolean {
    return this.#alarms.get(id)?.waiting.has(personNo) ?? false
  }

  /** Replaces an alarm and the users for whom it waits. */
  set(alarm: RingingAlarm, personNos: readonly number[]): void {
    const id = alarmId(alarm.ref)
    const waiting = new Set(personNos)
    const previous = this.#alarms.get(id)
    if (previous !== undefined)
      this.end(
        id,
        [...previous.waiting].filter((personNo) => !waiting.has(personNo)),
      )
    const known: Known = { alarm, waiting, ...describe(alarm, personNos) }
    if (waiting.size > 0) this.#alarms.set(id, known)
    const dueAt = this.#clock.monotonic() + alarm.intervalMs
    const isSame = previous?.content === known.content
    const asked = isSame ? personNos.filter((personNo) => !previous.waiting.has(personNo)) : personNos
    for (const personNo of previous?.alarm.intervalMs === alarm.intervalMs ? asked : personNos) {
      if (previous?.waiting.has(personNo)) this.#dequeue(personNo, id, previous)
      this.#enqueue(personNo, id, known, dueAt)
    }
    this.#asked = { id, personNos: asked }
    for (const listener of this.#listeners) {
      if (asked.length > 0) listener.asked?.(id, asked)
      listener.changed?.(id)
    }
  }

  /** The alarm no longer waits for these users. */
  end(id: string, personNos: readonly number[]): void {
    const known = this.#alarms.get(id)
    if (known === undefined) return
    const ended = personNos.filter((personNo) => known.waiting.delete(personNo))
    if (known.waiting.size === 0) this.#alarms.delete(id)
    for (const personNo of ended) this.#dequeue(personNo, id, known)
    if (ended.length > 0) for (const listener of this.#listeners) listener.ended(known.alarm.ref, ended)
  }

  /** Rings this alarm for these users, or for everyone who has not answered it. */
  remind(id: string, personNos?: readonly number[]): void {
    const asked = new Set(this.#asked?.id === id ? this.#asked.personNos : [])
    for (const personNo of personNos ?? this.#alarms.get(id)?.waiting ?? []) {
      const recipient = this.#recipients.get(personNo)
      if (recipient === undefined || !this.isWaiting(id, personNo)) continue
      recipient.reminders ??= new Map()
      recipient.reminders.set(id, asked.has(personNo) ? 'asked' : 'reminder')
      if (asked.has(personNo)) recipient.remindAt = -Infinity
    }
  }

  ringDue(): void {
    const now = this.#clock.monotonic()
    this.#asked = null
    for (const [personNo, recipient] of this.#recipients) {
      const { reminders, urgent, other, intervals } = recipient
      if (reminders !== null && recipient.remindAt <= now) {
        recipient.reminders = null
        recipient.remindAt = now + reminderGapMs
        for (const cause of ['asked', 'reminder'] as const) {
          const ids = [...reminders.keys()].filter((id) => reminders.get(id) === cause)
          this.#ring(personNo, this.#next(new Set(ids), personNo), cause)
        }
        // Reminders of 1 alarm must not postpone the repeats of others.
        if (urgent.size + other.size > reminders.size) continue
      } else if (recipient.dueAt > now) continue
      else this.#ring(personNo, [...this.#next(urgent, personNo), ...this.#next(other, personNo)], 'repeat')
      recipient.dueAt = now + Math.min(...intervals.keys())
    }
  }

  #ring(personNo: number, views: readonly AlarmView[], cause: RingCause): void {
    if (views.length > 0) for (const listener of this.#listeners) listener.ring(personNo, views, cause)
  }

  /** The first alarms of a queue that the user may read. It rotates the queue past the first of them. */
  #next(queue: Set<string>, personNo: number): AlarmView[] {
    const views: AlarmView[] = []
    for (const id of firstOf(queue, ringLimits.examined)) {
      if (views.length === 0 && queue.delete(id)) queue.add(id)
      const view = this.#alarms.get(id)?.alarm.viewFor(personNo)
      if (view && views.push(view) === ringLimits.views) break
    }
    return views
  }

  #enqueue(personNo: number, id: string, { alarm, queue }: Known, dueAt: number): void {
    const recipient: Recipient = this.#recipients.get(personNo) ?? {
      urgent: new Set(),
      other: new Set(),
      intervals: new Map(),
      reminders: null,
      dueAt,
      remindAt: -Infinity,
    }
    recipient[queue].add(id)
    recipient.intervals.set(alarm.intervalMs, (recipient.intervals.get(alarm.intervalMs) ?? 0) + 1)
    recipient.dueAt = Math.min(recipient.dueAt, dueAt)
    this.#recipients.set(personNo, recipient)
  }

  #dequeue(personNo: number, id: string, { alarm, queue }: Known): void {
    const recipient = this.#recipients.get(personNo)
    if (recipient === undefined) return
    const { intervals } = recipient
    recipient[queue].delete(id)
    recipient.reminders?.delete(id)
    const count = intervals.get(alarm.intervalMs) ?? 0
    if (count > 1) intervals.set(alarm.intervalMs, count - 1)
    else intervals.delete(alarm.intervalMs)
    if (intervals.size === 0) this.#recipients.delete(personNo)
  }
}

/** These fields of a view are the same for every user. */
function describe(alarm: RingingAlarm, personNos: readonly number[]): Pick<Known, 'content' | 'queue'> {
  for (const personNo of personNos) {
    const view = alarm.viewFor(personNo)
    if (view === null) continue
    const { id, revision = id, priority, text } = view
    return {
      content: `${revision} ${priority} ${alarm.hasReadings ? text === '' : text}`,
      queue: priority === 'urgent' ? 'urgent' : 'other',
    }
  }
  return { content: '', queue: 'other' }
}
