import type { AlarmRef, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type Database from 'better-sqlite3'
import type { Listeners } from '../../../data/changes.ts'
import type { Home } from '../../../data/standing.ts'
import type { Clock } from '../../../platform/clock.ts'
import { type Alarm, acknowledgementOf } from '../../../state/alarms/alarm.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { alarmRefOf, alarmText, mayManage, sharedAlarmView } from '../../../state/alarms/alarm-view.ts'
import { firstReadable, mayRead } from '../../../state/conversation.ts'
import type { EntriesEffect, PendingEffect } from '../../../state/effects.ts'
import type { AlarmAges } from './alarm-ages.ts'
import { concernsAlarms, QueuedAlarms, type QueuedAlarmsOptions } from './queued-alarms.ts'

const boardLimits = {
  /** The newest entries of the outbox that are read at start. */
  queuedEntries: 100_000,
  /** Closed alarms stay in memory for late acknowledgements. */
  closedAlarms: 100,
  /** After replaying the queue, wait this multiple of its duration, so that draining a large outbox cannot occupy the main thread. */
  replayPauseFactor: 10,
} as const

export interface BoardAlarm {
  readonly alarm: Alarm
  readonly ref: AlarmRef
  readonly text: string
  readonly data: MessageData | undefined
  readonly recipients: ReadonlySet<number>
  readonly acknowledged: Set<number>
}

export interface BoardListener {
  /** @param previous undefined: the alarm is new to this node */
  changed(current: BoardAlarm, previous: BoardAlarm | undefined): void
  acknowledged(current: BoardAlarm, personNo: number): void
}

export interface AlarmBoardOptions extends Omit<QueuedAlarmsOptions, 'rows'> {
  db: Database.Database
  clock: Clock
  ages: AlarmAges
  home: Pick<Home, 'pending'> | null
}

/** The open alarms in memory. It turns commits and a site's queued operations into changes of single alarms. */
export class AlarmBoard {
  readonly committed: Listeners
  readonly #o: AlarmBoardOptions
  readonly #rows: AlarmRows
  readonly #open = new Map<string, BoardAlarm>()
  readonly #closed = new Map<string, BoardAlarm>()
  #queue = new Map<string, PendingEffect>()
  #overlay: QueuedAlarms
  /** Null before the start and after the stop. */
  #listener: BoardListener | null = null
  #needsReplay = false
  #nextReplayAt = Number.NEGATIVE_INFINITY

  constructor(options: AlarmBoardOptions) {
    this.#o = options
    this.#rows = AlarmRows.of(options.db)
    this.#overlay = new QueuedAlarms({ ...options, rows: this.#rows })
    const dequeue = (all: readonly { entry: PendingEffect }[]) => {
      for (const { entry } of all) if (this.#queue.delete(keyOf(entry))) this.#needsReplay = true
      this.replayIfDue()
    }
    this.committed = {
      branch: () => void this.#reload(),
      provisionalEnded: () => void this.#reload(),
      alarm: (ids) => this.#stored(ids),
      acknowledgement: (ids) => this.#storedAcknowledgements(ids),
      entries: (all) => this.#refreshTexts(all),
      pending: (all) => this.#enqueue(all.filter(concernsAlarms)),
      stored: dequeue,
      refused: dequeue,
    }
  }

  /** Every alarm, open or closed, with the queued operations applied. */
  get overlay(): QueuedAlarms {
    return this.#overlay
  }

  get open(): ReadonlyMap<string, BoardAlarm> {
    return this.#open
  }

  /** Includes queued acknowledgements, but only of the alarms in memory. */
  hasAcknowledged(id: string, personNo: number): boolean {
    return (this.#open.get(id) ?? this.#closed.get(id))?.acknowledged.has(personNo) ?? false
  }

  async start(listener: BoardListener): Promise<void> {
    this.#listener = listener
    await this.#reload()
    this.#o.ages.keepOnly((id) => this.#open.has(id))
  }

  stop(): void {
    this.#listener = null
  }

  /** An alarm that has escalated is overdue, even if this node learned of it late. */
  remainingMs({ id, ack, step, escalates, closed }: Alarm): number {
    if (closed !== null || (escalates === null && step > 0)) return 0
    return Math.max(0, Math.round(ack.withinMs - this.#o.ages.ageMs(id)))
  }

  /** Null: the user may not read the alarm's message. */
  viewFor({ alarm, text, recipients, acknowledged }: BoardAlarm, personNo: number): AlarmView | null {
    const { directory } = this.#o
    const channel = directory.channelsByNo.get(alarm.channelNo)
    if (channel === undefined || !mayRead(channel, personNo)) return null
    if (alarm.seq !== 0 && alarm.seq < firstReadable(channel, personNo)) return null
    const counts = { recipients: recipients.size, acknowledged: acknowledged.size }
    const answer = acknowledged.has(personNo) ? 'acknowledged' : 'waiting'
    return {
      ...sharedAlarmView(directory, alarm, { ...counts, text, remainingMs: this.remainingMs(alarm) }),
      mine: recipients.has(personNo) ? answer : null,
      canManage: mayManage(directory, alarm, personNo),
    }
  }

  /** Applies the queue to the stored alarms again, after either has changed. */
  replayIfDue(): void {
    const { clock } = this.#o
    const startedAt = clock.monotonic()
    if (!this.#needsReplay || startedAt < this.#nextReplayAt || this.#listener === null) return
    this.#replay()
    const now = clock.monotonic()
    this.#nextReplayAt = now + (now - startedAt) * boardLimits.replayPauseFactor
  }

  #replay(): void {
    this.#needsReplay = false
    const previous = this.#overlay
    this.#overlay = new QueuedAlarms({ ...this.#o, rows: this.#rows })
    for (const entry of this.#queue.values()) this.#overlay.apply(entry)
    for (const { alarms, added } of [previous, this.#overlay])
      this.#refreshAll([...alarms.keys(), ...added.keys()])
  }

  async #reload(): Promise<void> {
    const queued = (this.#listener && (await this.#o.home?.pending(boardLimits.queuedEntries))) ?? []
    if (this.#listener === null) return
    this.#queue = new Map(queued.filter(concernsAlarms).map((entry) => [keyOf(entry), entry]))
    this.#replay()
    this.#refreshAll([...this.#open.keys(), ...this.#rows.open().map(({ id }) => id)])
  }

  #enqueue(entries: readonly PendingEffect[]): void {
    const changed: string[] = []
    for (const entry of entries) {
      if (this.#listener === null || this.#queue.has(keyOf(entry))) continue
      this.#queue.set(keyOf(entry), entry)
      changed.push(...this.#overlay.apply(entry))
    }
    this.#refreshAll(changed)
  }

  #stored(ids: readonly string[]): void {
    this.#needsReplay ||= this.#queue.size > 0
    this.replayIfDue()
    this.#refreshAll(ids)
  }

  /** Reads no rows for a known alarm, so that the work is linear in the recipients. */
  #storedAcknowledgements(recordIds: readonly string[]): void {
    for (const { alarmId, personNo } of recordIds.map(acknowledgementOf)) {
      const known = this.#open.get(alarmId) ?? this.#closed.get(alarmId)
      if (known?.acknowledged.has(personNo)) continue
      const current = known ?? this.#refresh(alarmId)
      if (current === undefined || !this.#rows.hasAcknowledged(alarmId, personNo)) continue
      current.acknowledged.add(personNo)
      this.#listener?.acknowledged(current, personNo)
    }
  }

  /** An edge node receives an alarm before its message, and an edit changes no alarm. */
  #refreshTexts(all: readonly EntriesEffect[]): void {
    if (this.#open.size === 0) return
    const edited = all.filter(({ text }) => text.includes('"kind":"edit"')).map(({ channelNo }) => channelNo)
    for (const { alarm, data } of [...this.#open.values()])
      if (
        edited.includes(alarm.channelNo) ||
        (!data && all.some((each) => each.channelNo === alarm.channelNo))
      )
        this.#refresh(alarm.id)
  }

  #refreshAll(ids: readonly string[]): void {
    for (const id of new Set(ids)) this.#refresh(id)
  }

  #refresh(id: string): BoardAlarm | undefined {
    const listener = this.#listener
    if (listener === null) return undefined
    const previous = this.#open.get(id) ?? this.#closed.get(id)
    const current = this.#read(id, previous)
    if (current === undefined) return undefined
    this.#remember(current)
    if (previous !== undefined || current.alarm.closed === null) listener.changed(current, previous)
    for (const personNo of previous ? current.acknowledged : [])
      if (!previous?.acknowledged.has(personNo)) listener.acknowledged(current, personNo)
    return current
  }

  #read(id: string, previous: BoardAlarm | undefined): BoardAlarm | undefined {
    const alarm = this.#overlay.get(id)
    if (alarm === undefined) {
      // The core has rejected or grouped a queued alarm, or retention has removed a stored one.
      const closed =
        previous?.alarm.closed ?? ({ reason: 'cancelled', at: this.#o.clock.now(), by: null } as const)
      return previous && { ...previous, alarm: { ...previous.alarm, closed } }
    }
    const content = this.#overlay.content(alarm)
    return {
      alarm,
      ref: alarmRefOf(this.#o.directory, alarm),
      text: content ? alarmText(content) : (previous?.text ?? ''),
      data: content?.data,
      recipients: new Set(this.#overlay.recipients(id)),
      acknowledged: new Set(this.#overlay.acknowledgements(id).map(({ personNo }) => personNo)),
    }
  }

  #remember(current: BoardAlarm): void {
    const { id, closed } = current.alarm
    if (closed === null) {
      this.#closed.delete(id)
      this.#open.set(id, current)
      this.#o.ages.begin(id, 0)
      return
    }
    this.#open.delete(id)
    this.#closed.set(id, current)
    this.#o.ages.forget(id)
    const [oldest = ''] = this.#closed.keys()
    if (this.#closed.size > boardLimits.closedAlarms) this.#closed.delete(oldest)
  }
}

const keyOf = ({ personNo, clientId }: PendingEffect): string => `${personNo} ${clientId}`
