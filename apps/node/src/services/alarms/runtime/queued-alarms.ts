import { alarmId } from '@holdfast/api/contract/alarm-state'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { FileView } from '@holdfast/api/contract/files'
import { limits } from '@holdfast/api/contract/limits'
import { editedData, type MessageData } from '@holdfast/api/contract/message-data'
import {
  type Acknowledgement,
  type Alarm,
  type Answer,
  covers,
  type DutyData,
  isReplacedCopy,
  type Origin,
  queuedPositions,
} from '../../../state/alarms/alarm.ts'
import { admitAlarmOperation, isAlarmOperation, shownAlarm } from '../../../state/alarms/alarm-access.ts'
import { alarmMessageOf } from '../../../state/alarms/alarm-message.ts'
import { performOnAlarm } from '../../../state/alarms/alarm-operations.ts'
import { AlarmOverlay } from '../../../state/alarms/alarm-overlay.ts'
import type { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { AlarmRules } from '../../../state/alarms/alarm-rules.ts'
import { isWaiting } from '../../../state/alarms/alarm-states.ts'
import type { Directory } from '../../../state/directory.ts'
import { isDutyOperation, isSilenceOperation } from '../../../state/duty/admit.ts'
import type { PendingEffect } from '../../../state/effects.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import { type AlarmContent, alarmTexts, storedContent } from './alarm-content.ts'

export interface QueuedAlarmsOptions {
  directory: Directory
  rows: AlarmRows
  conversations: Pick<Conversations, 'sentBefore'>
}

export const concernsAlarms = ({ name, data, views }: PendingEffect): boolean =>
  name === 'send'
    ? data?.ack !== undefined || data?.alarmKey !== undefined || views !== undefined
    : name === 'delete' ||
      name === 'edit' ||
      isAlarmOperation(name) ||
      isDutyOperation(name) ||
      isSilenceOperation(name)

/** The stored alarms with a site's queued operations applied in order. On a core node, the queue is always empty. */
export class QueuedAlarms extends AlarmOverlay {
  readonly #o: QueuedAlarmsOptions
  readonly #rules: AlarmRules
  /** The ID of the alarm that each queued message opened or joined, by the message's `alarmId`. */
  readonly #alarmOfMessage = new Map<string, string>()
  /** The texts of queued messages and edits, by channel number and the message's position. */
  readonly #contents = new Map<string, AlarmContent>()
  /** The queued files of each message and of its sender's replies, by channel number, sender number and position. */
  readonly #files = new Map<string, FileView[]>()
  /** The positions of queued messages and edits, by sender number and client ID. */
  readonly #positions = new Map<string, number>()
  /** The positions of each alarm's queued reports, oldest first. */
  readonly #reports = new Map<string, number[]>()
  /** The messages with a queued deletion, by channel number and position. */
  readonly #deleted = new Set<string>()
  /** IDs of the alarms that the current operation has changed. */
  readonly #allClears = new Map<string, ReturnType<AlarmRules['joinData']>>()
  #changed = new Set<string>()

  constructor(options: QueuedAlarmsOptions) {
    super(options.rows)
    this.#o = options
    this.#rules = new AlarmRules(this, options.directory)
  }

  /** @returns the IDs of the alarms that the operation changed */
  apply(entry: PendingEffect): Set<string> {
    this.#changed = new Set()
    if (entry.name === 'send') this.#post(entry)
    else this.#perform(entry)
    return this.#changed
  }

  /** The fields that the core would add to a queued all-clear. */
  allClearData(ref: { from: string; id: string }): ReturnType<AlarmRules['joinData']> | undefined {
    return this.#allClears.get(alarmId(ref))
  }

  /** The alarm that a stored or queued message opened or joined. */
  ofRef(ref: { from: string; id: string }): Alarm | undefined {
    const id = this.#alarmOfMessage.get(alarmId(ref)) ?? this.#o.rows.ofRef(ref)?.id
    return id === undefined ? undefined : this.get(id)
  }

  /**
   * An alarm with its current text. An edge node receives an alarm's row before its entries. Until it has both, the alarm keeps
   * the revision of the text that it has, so that nobody acknowledges content that they were not shown.
   */
  withContent(
    latest: Alarm,
    previous?: Alarm,
  ): { alarm: Alarm; content: AlarmContent | undefined; isComplete: boolean } {
    const { channelNo, revisionSeq } = latest
    const head = this.#o.directory.channelsByNo.get(channelNo)?.head ?? 0
    const isAhead = revisionSeq !== null && revisionSeq > head && revisionSeq < queuedPositions
    const { revision = null, textSeq = null } = previous ?? {}
    const alarm = isAhead ? { ...latest, revision, textSeq } : latest
    const content =
      this.#contents.get(`${channelNo} ${this.#textPosition(alarm)}`) ?? storedContent(this.#o.rows, alarm)
    return { alarm, content, isComplete: content !== undefined && !isAhead }
  }

  /** @param content the current one */
  textsOf(alarm: Alarm, content: AlarmContent | undefined): ReturnType<typeof alarmTexts> {
    return alarmTexts(content, isWaiting(alarm) ? this.#earlier(alarm) : [])
  }

  /** The messages whose texts an open alarm shows, newest first. */
  messagesOf(alarm: Alarm): AlarmContent[] {
    return [this.withContent(alarm).content, ...this.#earlier(alarm).reverse()].flatMap((each) => each ?? [])
  }

  #earlier({ channelNo, earlier }: Alarm): (AlarmContent | undefined)[] {
    return earlier.map(
      ([position]) =>
        this.#contents.get(`${channelNo} ${position}`) ?? this.#o.rows.message(channelNo, position),
    )
  }

  /** The attachments of an unacknowledged alarm. Files that would have delayed its text follow in a reply. */
  filesOf(alarm: Alarm): FileView[] {
    if (!isWaiting(alarm)) return []
    const position = this.#textPosition(alarm)
    const stored = position < queuedPositions ? this.#o.rows.files(alarm, position) : []
    const all = [...stored, ...(this.#files.get(`${alarm.channelNo} ${alarm.senderNo} ${position}`) ?? [])]
    return [...new Map(all.map((file) => [file.id, file])).values()].slice(0, limits.messageFiles)
  }

  #textPosition(alarm: Alarm): number {
    const clientId = alarm.id.slice(alarm.id.indexOf(' ') + 1)
    return alarm.textSeq ?? (alarm.seq || (this.positionOf(alarm, clientId) ?? 0))
  }

  override positionOf(origin: Origin, clientId: string): number | undefined {
    return this.#positions.get(`${origin.senderNo} ${clientId}`) ?? super.positionOf(origin, clientId)
  }

  override update(alarm: Alarm): void {
    super.update(alarm)
    this.#changed.add(alarm.id)
  }

  override addAcknowledgement(alarm: Alarm, acknowledgement: Acknowledgement): void {
    super.addAcknowledgement(alarm, acknowledgement)
    this.#changed.add(alarm.id)
  }

  #place({ personNo, clientId }: PendingEffect): number {
    const position = queuedPositions + this.#positions.size + 1
    this.#positions.set(`${personNo} ${clientId}`, position)
    return position
  }

  #post(entry: PendingEffect): void {
    const { directory, conversations } = this.#o
    const { personNo, channelNo, clientId, at, body, data } = entry
    const from = directory.peopleByNo.get(personNo)?.id
    const channel = directory.channelsByNo.get(channelNo)?.id
    if (from === undefined || channel === undefined) return
    // The core's rows arrive before the message leaves the outbox.
    if (this.#o.rows.get(alarmId({ from, id: clientId })) !== undefined) return
    if (conversations.sentBefore(channel, personNo, clientId) !== null) return
    const position = this.#place(entry)
    this.#attach(entry, position)
    const message = alarmMessageOf(entry, { seq: 0, position, at }, this, directory)
    if (message?.allClear) this.#allClears.set(message.id, this.#rules.joinData(message))
    const id = message && this.#rules.post(message)
    if (!message || !id) return
    this.#alarmOfMessage.set(message.id, id)
    if (message.ack && this.#reports.get(id)?.push(position) === undefined) this.#reports.set(id, [position])
    this.#contents.set(`${channelNo} ${position}`, { clientId, body, data: data as MessageData })
  }

  #attach({ channelNo, personNo: senderNo, queued, target, views }: PendingEffect, own: number): void {
    if (views === undefined) return
    const answered = queued ? this.positionOf({ channelNo, senderNo }, queued.id) : target
    for (const key of [own, answered].map((position) => `${channelNo} ${senderNo} ${position}`))
      this.#files.set(key, [...(this.#files.get(key) ?? []), ...views].slice(0, limits.messageFiles))
    const alarm = queued ? this.ofRef(queued) : this.#o.rows.ofMessage(channelNo, target ?? 0)
    if (alarm !== undefined) this.#changed.add(alarm.id)
  }

  #edit(entry: PendingEffect, alarm: Alarm): void {
    const { channelNo, personNo, clientId, queued, target, at, body, data } = entry
    const isStored = alarm.revision === clientId || this.positionOf(alarm, clientId) !== undefined
    const textSeq = (queued ? this.positionOf(alarm, queued.id) : target) ?? 0
    const key = `${channelNo} ${textSeq}`
    const before = this.#contents.get(key) ?? this.#o.rows.message(channelNo, textSeq)
    if (isStored || personNo !== alarm.senderNo || body === before?.body) return
    this.#contents.set(key, { ...before, body, data: editedData(before?.data, data) ?? {} })
    const isNote = before?.data?.ack === undefined
    this.#rules.edit(alarm.id, { clientId, position: this.#place(entry), textSeq, isNote, at })
  }

  /** An operation that the core will reject must not silence an alarm meanwhile. */
  #respond(entry: PendingEffect, target: Alarm): void {
    const { name, channelNo, personNo, data } = entry
    const { directory } = this.#o
    const [channel, person] = [directory.channelsByNo.get(channelNo), directory.peopleByNo.get(personNo)]
    if (channel === undefined || person === undefined) return
    const alarm = shownAlarm(this, target, data?.shown)
    const context = { channel, person, directory, at: Math.max(entry.at, alarm.at), site: null }
    try {
      admitAlarmOperation(this, entry, alarm, context)
      if (name === 'acknowledge') this.#acknowledge(entry, alarm, context.at)
      else performOnAlarm(entry, alarm, { ...context, source: this, rules: this.#rules })
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
    }
  }

  #acknowledge({ personNo, data }: PendingEffect, alarm: Alarm, at: number): void {
    const answer = data?.answer as Answer | undefined
    const isOutdated =
      isReplacedCopy(this, alarm) || (typeof data?.shown === 'string' && !covers(this, alarm, data.shown))
    if (!isOutdated || answer === 'help')
      this.#rules.acknowledge(
        alarm.id,
        { personNo, at, site: null },
        { answer, isOutdated, duty: (data as DutyData | undefined)?.duty },
      )
  }

  /** The position of the newest report that is neither deleted nor queued for deletion. */
  #newestReport(alarm: Alarm): number | undefined {
    const remains = (position: number) => !this.#deleted.has(`${alarm.channelNo} ${position}`)
    const stored = alarm.seq === 0 ? [] : this.#o.rows.remainingReports(alarm, this.#deleted.size + 1)
    return this.#reports.get(alarm.id)?.findLast(remains) ?? stored.find(remains)
  }

  #perform(entry: PendingEffect): void {
    const { name, channelNo, personNo, queued, target, at } = entry
    const alarm = queued
      ? this.ofRef(queued)
      : this.get(this.#o.rows.ofMessage(channelNo, target ?? 0)?.id ?? '')
    if (alarm?.channelNo !== channelNo) return
    if (name === 'delete') {
      this.#deleted.add(`${channelNo} ${queued ? this.positionOf(alarm, queued.id) : target}`)
      const ends = this.#newestReport(alarm) === undefined
      // A deleted alarm that was taken must not ring again.
      if (ends && !this.#rules.close(alarm.id, 'cancelled', at, personNo))
        this.#rules.markCleared(alarm.id, at, personNo)
    } else if (name === 'edit') this.#edit(entry, alarm)
    else this.#respond(entry, alarm)
  }
}
