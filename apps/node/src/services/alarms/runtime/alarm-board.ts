import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { Entry } from '@holdfast/api/contract/frames'
import { isRewrite } from '@holdfast/api/contract/protocol'
import type Database from 'better-sqlite3'
import type { Listeners } from '../../../data/changes.ts'
import type { RemoteCore } from '../../../data/standing.ts'
import type { Clock } from '../../../platform/clock.ts'
import { lru } from '../../../platform/lru.ts'
import { type Alarm, acknowledgementOf, dueStepOf, revisionId, timerOf } from '../../../state/alarms/alarm.ts'
import { offeredActions } from '../../../state/alarms/alarm-offers.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { isWaiting, ringsOnce, stateOf } from '../../../state/alarms/alarm-states.ts'
import {
  accessTo,
  alarmRefOf,
  clearingFields,
  helpFields,
  mayManage,
  sharedAlarmView,
  shelvingFields,
  wordingFields,
} from '../../../state/alarms/alarm-view.ts'
import { mayRead } from '../../../state/conversation.ts'
import type { EntriesEffect, PendingEffect } from '../../../state/effects.ts'
import { Agenda } from './agenda.ts'
import type { AlarmAges } from './alarm-ages.ts'
import { timersOf } from './alarm-deadlines.ts'
import { Audiences } from './audiences.ts'
import { type BoardAlarm, hasAnswered } from './board-alarm.ts'
import { originalSilence } from './list/original-silence.ts'
import { concernsAlarms, QueuedAlarms, type QueuedAlarmsOptions } from './queued-alarms.ts'
import { reopenTime } from './reopening/reopen-time.ts'
import { AlarmRouter, type AlarmRouterOptions, type Routing, routingFields } from './routing/alarm-router.ts'
import { hearingTimer } from './routing/hearing.ts'
import { emptyList, type SpoolList } from './unstored/spool-list.ts'
import { unstoredAlarms } from './unstored/spool-overlay.ts'

const boardLimits = {
  /** The newest entries of the outbox that are read at start. */
  queuedEntries: 100_000,
  /** Closed alarms stay in memory for late acknowledgements. */
  closedAlarms: 100,
  /** After replaying the queue, wait this multiple of its duration, so that draining a large outbox cannot occupy the main thread. */
  replayPauseFactor: 10,
  /** All alarms are examined this often, in case a change has not been announced. */
  sweepEveryMs: 180_000,
  /** A larger change of the facility's time against the monotonic clock moves the handovers and the ends of silences. */
  clockStepMs: 250,
} as const

export type { BoardAlarm }

type Access = ReturnType<typeof accessTo>
type PersonalFields = Partial<AlarmView> & Pick<AlarmView, 'text' | 'mine' | 'canManage' | 'actions'>

export interface BoardListener {
  /** @param previous undefined: the alarm is new to this node */
  changed(current: BoardAlarm, previous: BoardAlarm | undefined): void
  acknowledged(current: BoardAlarm, personNo: number): void
}

export interface AlarmBoardOptions extends Omit<QueuedAlarmsOptions, 'rows'>, AlarmRouterOptions {
  db: Database.Database
  clock: Clock
  ages: AlarmAges
  remoteCore: Pick<RemoteCore, 'pending' | 'state'> | null
}

/** The unacknowledged alarms in memory. It turns commits, a site's queued operations and spooled reports into changes of single alarms. */
export class AlarmBoard {
  readonly committed: Listeners
  readonly #o: AlarmBoardOptions
  readonly #rows: AlarmRows
  readonly #router: AlarmRouter
  /** The writer thread may commit between 2 statements, which would pair an open alarm with the answer that closed it. */
  readonly #readSnapshot: (id: string, previous: BoardAlarm | undefined) => BoardAlarm | undefined
  readonly #open = new Map<string, BoardAlarm>()
  readonly #closed = lru<string, BoardAlarm>(boardLimits.closedAlarms)
  /** IDs of the open alarms whose entries have not reached this edge node yet. */
  readonly #incomplete = new Set<string>()
  /** The alarms of spooled reports. They ring like the others, but nobody can act on them, so `open` lacks them. */
  readonly #unstored = new Map<string, BoardAlarm>()
  #spooled = emptyList
  /** The stored alarms or the members have changed since the spooled reports were applied. */
  #isSpoolStale = false
  readonly #audiences: Audiences
  readonly #agenda: Agenda<string>
  readonly #watchers: ((alarm: Alarm) => void)[] = []
  #version = 0
  /** The facility's time minus the monotonic time, when the version last rose because of it. */
  #clockOffsetMs = 0
  #sweepAt = Number.NEGATIVE_INFINITY
  #queue = new Map<string, PendingEffect>()
  #overlay: QueuedAlarms
  /** Null before the start and after the stop. */
  #listener: BoardListener | null = null
  #needsReplay = false
  #nextReplayAt = Number.NEGATIVE_INFINITY

  constructor(options: AlarmBoardOptions) {
    this.#o = options
    this.#rows = AlarmRows.of(options.db)
    this.#router = new AlarmRouter(options)
    this.#audiences = new Audiences(options.directory, () => this.#overlay)
    this.#agenda = new Agenda(options.clock, () => [...this.#open.keys(), ...this.#unstored.keys()])
    this.watch(({ id }) => {
      this.#agenda.wake(id)
      this.#isSpoolStale = true
    })
    options.presence.receipts.onShared = (id) => this.#agenda.wake(id)
    this.#readSnapshot = options.db.transaction(this.#read.bind(this))
    this.#overlay = new QueuedAlarms({ ...options, rows: this.#rows })
    const dequeue = (all: readonly { entry: PendingEffect }[]) => {
      for (const { entry } of all) if (this.#queue.delete(keyOf(entry))) this.#needsReplay = true
      this.replayIfDue()
    }
    const changed = () => {
      this.#version += 1
    }
    const membersChanged = () => {
      changed()
      this.#audiences.membersChanged()
      this.#isSpoolStale = true
    }
    this.committed = {
      channel: membersChanged,
      person: membersChanged,
      group: changed,
      setting: changed,
      source: changed,
      node: changed,
      edge: changed,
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

  /** The alarms that are ringing or cleared. */
  get open(): ReadonlyMap<string, BoardAlarm> {
    return this.#open
  }

  /** An alarm that is ringing or cleared, also an unstored one. */
  get(id: string): BoardAlarm | undefined {
    return this.#open.get(id) ?? this.#unstored.get(id)
  }

  /** Rises with each change that may concern any alarm: of people, channels, settings, the roster or the clock. */
  get version(): number {
    return this.#version
  }

  get router(): Pick<AlarmRouter, 'dutiesOf'> {
    return this.#router
  }

  /** The watcher is called for each change of a single alarm, in any state. */
  watch(watcher: (alarm: Alarm) => void): void {
    this.#watchers.push(watcher)
  }

  /** Includes queued acknowledgements, but only of the alarms in memory. */
  hasAnswered(id: string, personNo: number): boolean {
    const current = this.#open.get(id) ?? this.#closed.peek(id)
    return current !== undefined && hasAnswered(current, personNo)
  }

  /** Replaces the reports that wait in spools. */
  setSpooled(list: SpoolList): void {
    this.#spooled = list
    this.#applySpool()
  }

  /** Stops an unstored alarm from ringing a user's pagers at this node. */
  silenceUnstored(id: string, personNo: number): void {
    const current = this.#unstored.get(id)
    if (current === undefined) return
    current.acknowledged.add(personNo)
    this.#listener?.acknowledged(current, personNo)
  }

  /** Whether an alarm may be delivered to a user now. */
  mayReceive({ alarm, ref, unstored }: BoardAlarm, personNo: number, isRecipient: () => boolean): Access {
    const { directory } = this.#o
    if (unstored === undefined) return accessTo(directory, alarm, personNo, isRecipient)
    const isReader =
      unstored.forwarded?.readers.includes(personNo) ?? mayRead(directory.channels.get(ref.channel), personNo)
    return isReader ? 'history' : null
  }

  async start(listener: BoardListener): Promise<void> {
    this.#listener = listener
    await this.#reload()
  }

  stop(): void {
    this.#listener = null
  }

  /** An alarm that has escalated is overdue, even if this node learned of it late. */
  remainingMs(alarm: Alarm): number {
    const { ack, escalates, closed } = alarm
    if (closed !== null || (escalates === null && dueStepOf(alarm) > 0)) return 0
    return this.#o.ages.remainingMs(timerOf(alarm), ack.withinMs)
  }

  /** Null: the user may not read the alarm's message. */
  viewFor(current: BoardAlarm, personNo: number): AlarmView | null {
    const personal = this.personalFields(current, personNo)
    if (personal === null) return null
    const { alarm, recipients, acknowledged, earlierTexts, nodeTexts, files } = current
    return {
      ...sharedAlarmView(this.#o.directory, alarm, {
        recipients: recipients.size,
        acknowledged: acknowledged.size,
        text: personal.text,
        earlierTexts,
        nodeTexts: personal.text === '' ? [] : nodeTexts,
        files,
        remainingMs: this.remainingMs(alarm),
      }),
      ...(personal.text !== '' && wordingFields(current.data)),
      ...personal,
      ...(current.unstored && { unstored: true, actions: [] }),
    }
  }

  /** The fields of `viewFor` that may differ between users. */
  personalFields(current: BoardAlarm, personNo: number): PersonalFields | null {
    const { directory } = this.#o
    const { alarm, recipients } = current
    const access = this.mayReceive(current, personNo, () => recipients.has(personNo))
    if (access === null) return null
    const answer = hasAnswered(current, personNo) ? 'acknowledged' : 'waiting'
    const own = {
      text: access === 'asked' && !isWaiting(alarm) ? '' : current.text,
      ...helpFields(directory, alarm, personNo),
      ...routingFields(directory, current.routing, personNo),
      ...clearingFields(directory, current, personNo),
      ...shelvingFields(directory, alarm, personNo),
      ...originalSilence(this.#o, this.#overlay, alarm),
      mine: recipients.has(personNo) ? answer : null,
      canManage: mayManage(directory, alarm, personNo),
    } as const
    const context = { directory, source: this.#overlay, now: this.#o.clock.now() }
    const facts = { ...own, text: current.text, isOverdue: this.remainingMs(alarm) === 0 }
    return { ...own, actions: offeredActions(context, alarm, personNo, facts) }
  }

  /** Catches up with the queue, the channels' members, handovers and silences. */
  update(): void {
    const { clock, presence, roster } = this.#o
    this.replayIfDue()
    this.#refreshAll(this.#audiences.update(this.#open.values()))
    if (this.#isSpoolStale) this.#applySpool()
    const clockOffsetMs = clock.now() - clock.monotonic()
    if (Math.abs(clockOffsetMs - this.#clockOffsetMs) > boardLimits.clockStepMs) {
      this.#clockOffsetMs = clockOffsetMs
      this.#version += 1
    }
    if (clock.monotonic() >= this.#sweepAt) this.#sweep()
    this.#router.reset()
    this.#agenda.run([this.#version, presence.version, roster.doubtsClock], (id) => this.#reroute(id))
  }

  #sweep(): void {
    const { ages, clock } = this.#o
    this.#sweepAt = clock.monotonic() + boardLimits.sweepEveryMs
    this.#version += 1
    const all = [...this.#open.values(), ...this.#unstored.values()]
    ages.sweep(new Set(all.flatMap(({ alarm }) => [...timersOf(alarm), hearingTimer(alarm)])))
  }

  /** @returns the time in ms until the routing may change by itself */
  #reroute(id: string): number {
    const previous = this.get(id)
    if (previous === undefined) return Infinity
    const routing = this.#route(previous, previous)
    const current = routing === previous.routing ? previous : { ...previous, routing }
    if (current !== previous) {
      this.#remember(current)
      this.#listener?.changed(current, previous)
    }
    return this.#router.validForMs(current, this.remainingMs(current.alarm))
  }

  #route(current: Omit<BoardAlarm, 'routing'>, previous: BoardAlarm | undefined): Routing {
    const { alarm } = current
    const continues =
      previous !== undefined && isWaiting(previous.alarm) && timerOf(previous.alarm) === timerOf(alarm)
    return this.#router.route(current, {
      previous: continues ? previous.routing : undefined,
      original: this.#open.get(alarm.escalates ?? '')?.routing,
      isOverdue: !ringsOnce(alarm) && this.remainingMs(alarm) === 0,
    })
  }

  #applySpool(): void {
    this.#isSpoolStale = this.#listener === null
    if (this.#listener === null || this.#spooled.alarms.length + this.#unstored.size === 0) return
    const latest = unstoredAlarms(this.#spooled, this.#overlay, this.#o.directory)
    this.#router.reset()
    for (const id of new Set([...this.#unstored.keys(), ...latest.keys()])) {
      const previous = this.#unstored.get(id)
      const next = latest.get(id) ?? (previous && this.#ended(previous))
      if (next === undefined) continue
      // A second call rings those who have silenced the first.
      const silenced = previous?.unstored?.calledAt === next.unstored?.calledAt && previous?.acknowledged
      const read = { ...next, acknowledged: silenced || new Set<number>() }
      const current = { ...read, routing: this.#route(read, previous) }
      this.#remember(current)
      this.#listener.changed(current, previous)
    }
  }

  #ended(previous: BoardAlarm): BoardAlarm {
    const closed = previous.alarm.closed ?? { reason: 'cancelled', at: this.#o.clock.now(), by: null }
    return { ...previous, alarm: { ...previous.alarm, closed, state: 'ended' } }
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
    this.#version += 1
    this.#o.roster.resetQueue()
    // In 1 snapshot: a commit in between would leave a fault queued, and skip its all-clear as stored.
    this.#o.db.transaction(() => {
      for (const entry of this.#queue.values())
        if (!this.#o.roster.enqueue(entry, this.#overlay)) this.#overlay.apply(entry)
    })()
    for (const { alarms, added } of [previous, this.#overlay])
      this.#refreshAll([...alarms.keys(), ...added.keys()])
  }

  async #reload(): Promise<void> {
    const queued = (this.#listener && (await this.#o.remoteCore?.pending(boardLimits.queuedEntries))) ?? []
    if (this.#listener === null) return
    this.#queue = new Map(queued.filter(concernsAlarms).map((entry) => [keyOf(entry), entry]))
    this.#replay()
    const stored = [...this.#rows.inState('cleared'), ...this.#rows.open()]
    this.#refreshAll([...this.#open.keys(), ...stored.map(({ id }) => id)])
  }

  #enqueue(entries: readonly PendingEffect[]): void {
    const changed: string[] = []
    for (const entry of entries) {
      if (this.#listener === null || this.#queue.has(keyOf(entry))) continue
      this.#queue.set(keyOf(entry), entry)
      if (this.#o.roster.enqueue(entry, this.#overlay)) this.#version += 1
      else changed.push(...this.#overlay.apply(entry))
    }
    this.#refreshAll(changed)
  }

  #stored(ids: readonly string[]): void {
    this.#needsReplay ||= this.#queue.size > 0
    this.replayIfDue()
    this.#refreshAll(ids)
  }

  /** Reads 1 row for a known alarm, so that the work is linear in the recipients. */
  #storedAcknowledgements(recordIds: readonly string[]): void {
    for (const { alarmId, personNo } of recordIds.map(acknowledgementOf)) {
      const known = this.#open.get(alarmId) ?? this.#closed.peek(alarmId)
      const isAcknowledged = this.#overlay.hasAcknowledged(alarmId, personNo)
      if (known?.acknowledged.has(personNo) === isAcknowledged) continue
      // A revision removes acknowledgements.
      const current = (isAcknowledged && known) || this.refresh(alarmId)
      if (current === undefined || !isAcknowledged) continue
      current.acknowledged.add(personNo)
      for (const watcher of this.#watchers) watcher(current.alarm)
      this.#listener?.acknowledged(current, personNo)
    }
  }

  /** An edge node receives an alarm before its message, and an edit or deletion may leave the alarm's row unchanged. */
  #refreshTexts(all: readonly EntriesEffect[]): void {
    if (this.#open.size + this.#closed.size === 0) return
    const channels = new Set(all.map(({ channelNo }) => channelNo))
    const stale = [...this.#incomplete].filter((id) => channels.has(this.#open.get(id)?.alarm.channelNo ?? 0))
    for (const { channelNo, text } of all) {
      const isRevised = /"kind":"(edit|delete)"/.test(text)
      if (isRevised || text.includes('"files":')) stale.push(...this.#targetsOf(channelNo, text))
      if (!isRevised && !text.includes('"joins":')) continue
      for (const { alarm } of this.#open.values()) {
        const listsAllTexts = alarm.reportedAt === null
        if (
          alarm.channelNo === channelNo &&
          (listsAllTexts || (isRevised && alarm.grouped + alarm.earlier.length > 0))
        )
          stale.push(alarm.id)
      }
    }
    this.#refreshAll(stale)
  }

  /** The known alarms whose messages the entries attach files to, or that the core has rewritten. */
  #targetsOf(channelNo: number, text: string): string[] {
    return (JSON.parse(`[${text}]`) as Entry[]).flatMap(({ id, files, target }) => {
      const alarm = target && (files || isRewrite(id)) && this.#rows.ofMessage(channelNo, target)?.id
      return alarm && (this.#open.has(alarm) || (isRewrite(id) && this.#closed.has(alarm))) ? alarm : []
    })
  }

  #refreshAll(ids: readonly string[]): void {
    for (const id of new Set(ids)) this.refresh(id)
  }

  /** Reads an alarm again, and reports it to the listener and the watchers. */
  refresh(id: string): BoardAlarm | undefined {
    const listener = this.#listener
    if (listener === null) return undefined
    const previous = this.#open.get(id) ?? this.#closed.peek(id)
    const current = this.#readSnapshot(id, previous)
    if (current === undefined) return undefined
    this.#remember(current)
    const { alarm } = current
    const wasTaken = alarm.closed?.reason === 'acknowledged' && stateOf(alarm) === 'ended'
    if (previous !== undefined || isWaiting(alarm) || wasTaken) listener.changed(current, previous)
    for (const personNo of previous ? current.acknowledged : [])
      if (!previous?.acknowledged.has(personNo)) listener.acknowledged(current, personNo)
    return current
  }

  #read(id: string, previous: BoardAlarm | undefined): BoardAlarm | undefined {
    const latest = this.#overlay.get(id)
    this.#incomplete.delete(id)
    // The core has rejected or grouped a queued alarm, or retention has removed a stored one.
    if (latest === undefined) return previous && this.#ended(previous)
    const { alarm, content, isComplete } = this.#overlay.withContent(latest, previous?.alarm)
    if (!isComplete && isWaiting(alarm)) this.#incomplete.add(id)
    const shown = content ?? (previous && { body: previous.text })
    const current = {
      alarm,
      reopensAt: reopenTime(this.#o, this.#overlay, alarm),
      ref: alarmRefOf(this.#o.directory, alarm),
      ...this.#overlay.textsOf(alarm, shown),
      files: this.#overlay.filesOf(alarm),
      data: content?.data,
      recipients: this.#audiences.of(alarm),
      acknowledged: new Set(this.#overlay.acknowledgements(id).map(({ personNo }) => personNo)),
    }
    this.#router.reset()
    return { ...current, routing: this.#route(current, previous) }
  }

  #remember(current: BoardAlarm): void {
    const { ages } = this.#o
    const { alarm, routing } = current
    const { id } = alarm
    if (current.unstored) {
      if (isWaiting(alarm)) this.#unstored.set(id, current)
      else this.#unstored.delete(id)
      this.#agenda.wake(id)
      return
    }
    for (const watcher of this.#watchers) watcher(alarm)
    // Escalations share the silence of their original.
    if (routing.silencedUntil !== (this.#open.get(id)?.routing.silencedUntil ?? null))
      for (const copy of this.#overlay.escalationsOf(id)) this.#agenda.wake(copy.id)
    if (isWaiting(alarm)) {
      this.#closed.delete(id)
      this.#open.set(id, current)
      // The deadline and the expiry count from the end of a silence.
      if (routing.silencedUntil !== null) for (const timer of timersOf(alarm)) ages.reset(timer)
      else {
        ages.begin(revisionId(alarm), 0)
        ages.beginDeadline(timerOf(alarm), alarm.ack.withinMs)
      }
      return
    }
    this.#open.delete(id)
    this.#closed.set(id, current)
  }
}

const keyOf = ({ personNo, clientId }: PendingEffect): string => `${personNo} ${clientId}`
