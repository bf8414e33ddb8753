/** Runs the alarm rules on the database, and audits their results. */

import type { MessageData } from '@holdfast/api/contract/message-data'
import {
  type Acknowledgement,
  type Alarm,
  type AlarmEvent,
  type AlarmStore,
  type Answer,
  covers,
  type DutyData,
  isReplacedCopy,
} from '../alarms/alarm.ts'
import {
  admitAlarmOperation,
  admitEscalation,
  alarmChanged,
  notAnAlarm,
  shownAlarm,
} from '../alarms/alarm-access.ts'
import { alarmMessageOf } from '../alarms/alarm-message.ts'
import { performOnAlarm } from '../alarms/alarm-operations.ts'
import { AlarmRows, alarmRowOf, removeAlarms } from '../alarms/alarm-rows.ts'
import { AlarmRules } from '../alarms/alarm-rules.ts'
import { alarmLimits, stateOf } from '../alarms/alarm-states.ts'
import type { Applying } from '../applying.ts'
import { type Actor, systemActor } from '../commands.ts'
import type { Participant } from '../conversation.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import { maySilence, withSilence } from '../duty/silences.ts'
import { coreSupports } from '../feature-gates.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import type { Operation } from '../operations/codec.ts'
import { isSource } from '../program-channels.ts'
import { storeSource } from '../store-setting.ts'
import { archiveAcknowledgements, recordChange } from './alarm-timeline.ts'
import type { Stored } from './entries.ts'
import { announceCancellation, announceCorrection, announceDeletion } from './escalation-updates.ts'

/** `@id, @channelNo, …`: a named parameter for each column of the table. */
let parameters: string | undefined

class StoredAlarms extends AlarmRows implements AlarmStore {
  readonly rules: AlarmRules
  readonly #applying: Applying
  readonly #actor: Actor
  readonly #at: number

  /** @param at the time of the operation */
  constructor(applying: Applying, actor: Actor, at = applying.at) {
    super(applying)
    this.#applying = applying
    this.#actor = actor
    this.#at = at
    this.rules = new AlarmRules(this, applying.directory)
  }

  setRecipients(id: string, recipients: readonly number[]): void {
    const sql = 'INSERT OR REPLACE INTO alarm_recipients (id, people) VALUES (?, ?)'
    this.#applying.run(sql, id, JSON.stringify(recipients))
    this.#applying.changed('alarm_recipients', id)
  }

  removeAcknowledgements(id: string, only?: number): void {
    const sql = 'DELETE FROM acknowledgement WHERE alarmId = ? AND personNo = coalesce(?, personNo)'
    const removed = this.acknowledgements(id).filter(({ personNo }) => personNo === (only ?? personNo))
    for (const { personNo } of removed) this.#applying.changed('acknowledgement', `${personNo} ${id}`)
    archiveAcknowledgements(this.#applying, id, removed)
    this.#applying.run(sql, id, only ?? null)
  }

  create(alarm: Alarm, recipients: readonly number[]): void {
    this.setRecipients(alarm.id, recipients)
    this.#write(alarm)
    this.#audit('alarm.opened', alarm, { ...alarm.ack, recipients: recipients.length })
  }

  update(alarm: Alarm, event: AlarmEvent, personNo = 0): void {
    this.#write(alarm)
    const by = this.#applying.directory.people.get(this.#actor.id)?.no
    recordChange(this.#applying, alarm.id, event, { at: this.#at, by, about: personNo || undefined })
    if (event === 'escalated') this.#audit('alarm.escalated', alarm, { step: alarm.step })
    else if (event === 'reminded') this.#audit('alarm.reminded', alarm)
    else if (event === 'revised') this.#audit('alarm.revised', alarm, { by: alarm.revisionSeq, ...alarm.ack })
    else if (event === 'reopened') this.#audit('alarm.reopened', alarm)
    else if (event === 'handed-back') this.#audit('alarm.handed-back', alarm)
    else if (event === 'escalation-requested')
      this.#audit('alarm.escalation-requested', alarm, { step: alarm.escalatedEarly?.step })
    else if (event === 'seen-safe') this.#audit('alarm.seen-safe', alarm, this.#about(personNo))
    else if (event === 'seen-safe-undone') this.#audit('alarm.seen-safe-undone', alarm, this.#about(personNo))
    else if (event === 'cleared') this.#audit('alarm.cleared', alarm)
    else if (event === 'help') this.#audit('alarm.help-requested', alarm)
    else if (event === 'safe') this.#audit('alarm.help-withdrawn', alarm)
    else if (event === 'closed')
      this.#audit('alarm.closed', alarm, { reason: alarm.closed?.reason, grouped: alarm.grouped })
  }

  addAcknowledgement(alarm: Alarm, { personNo, at, site, recordedBy }: Acknowledgement): void {
    const sql = 'INSERT OR REPLACE INTO acknowledgement (alarmId, personNo, at, site) VALUES (?, ?, ?, ?)'
    this.#applying.run(sql, alarm.id, personNo, at, site)
    this.#applying.changed('acknowledgement', `${personNo} ${alarm.id}`)
    if (recordedBy !== undefined) return
    const person = this.#applying.directory.peopleByNo.get(personNo)
    const detail = { ...(site !== null && { site }), ...(alarm.closed !== null && { late: true }) }
    this.#audit('alarm.acknowledged', alarm, detail, person && actorOf(person))
  }

  #write(alarm: Alarm): void {
    parameters ??= this.#applying
      .all<{ name: string }>("SELECT name FROM pragma_table_info('alarm') ORDER BY cid")
      .map(({ name }) => `@${name}`)
      .join(', ')
    this.#applying.run(`INSERT OR REPLACE INTO alarm VALUES (${parameters})`, alarmRowOf(alarm))
    this.#applying.changed('alarm', alarm.id)
  }

  #about(personNo: number): object {
    return { person: this.#applying.directory.peopleByNo.get(personNo)?.id }
  }

  #audit(action: string, { channelNo, seq }: Alarm, detail: object = {}, actor = this.#actor): void {
    const target = this.#applying.directory.channelsByNo.get(channelNo)?.id ?? ''
    this.#applying.audit(actor, { action, target, detail: { seq, ...detail } })
  }
}

/** Stores a message with `append`, and opens, joins or clears an alarm if the message says so. */
export function withAlarm(
  applying: Applying,
  sent: Operation,
  { channel, person }: Participant,
  append: (data: Operation['data']) => Stored,
): Stored {
  const operation = maySilence(sent, person)
    ? withSilence(
        applying.directory,
        sent,
        applying.directory.settings.get(`alarms.silences.${channel.id}`),
        timeOf(applying, sent),
      )
    : sent
  if (operation.data === undefined) return append(undefined)
  admitEscalation(applying.directory, operation)
  const alarms = new StoredAlarms(applying, actorOf(person), timeOf(applying, operation))
  const place = { seq: channel.head + 1, position: channel.head + 1, at: timeOf(applying, operation) }
  const message = alarmMessageOf(operation, place, alarms, applying.directory)
  if (message === null) return append(operation.data)
  const { onShift: _, ...data } = operation.data
  const stored = append({ ...data, ...alarms.rules.joinData(message) })
  const hasOpened = !stored.duplicate && alarms.rules.post(message) === message.id
  if (hasOpened && channel.kind !== 'direct') protectAsSource(applying, person)
  if (hasOpened && alarms.countOpen(message) > alarmLimits.openAlarms)
    alarms.rules.close(alarms.leastUrgent(message, message.id)?.id ?? '', 'expired', applying.at, null)
  return stored
}

/** From its first alarm, a chat bot is guarded like any source. This is stored, because retention removes the alarm. */
function protectAsSource(applying: Applying, sender: PersonRecord): void {
  const { directory } = applying
  if (sender.can !== null && !isSource(directory, sender) && coreSupports(directory, 'rungSources'))
    storeSource(applying, sender.id, { hasRung: true })
}

/** @param position the sequence of the edit, which has changed the text of its target */
export function reviseAlarm(
  applying: Applying,
  { channelNo, clientId, target }: Operation,
  person: PersonRecord,
  position: number,
): void {
  const alarms = new StoredAlarms(applying, actorOf(person))
  const textSeq = target ?? 0
  const alarm = alarms.ofMessage(channelNo, textSeq)
  if (alarm === undefined) return
  const isNote = alarms.message(channelNo, textSeq)?.data?.ack === undefined
  alarms.rules.edit(alarm.id, { clientId, position, textSeq, isNote, at: applying.at })
  const revised = alarms.get(alarm.id)
  if (revised?.revision === clientId) announceCorrection(applying, revised, textSeq)
}

/** Whether an acknowledgement covers the current content. Without `shown`, it covers the entries that its node had. */
function isCovered(
  applying: Applying,
  alarms: AlarmRows,
  { data, seen, target, edge }: Operation,
  alarm: Alarm,
): boolean {
  if (isReplacedCopy(alarms, alarm)) return false
  if (typeof data?.shown === 'string') return covers(alarms, alarm, data.shown)
  const { channelNo, revision, revisionSeq } = alarm
  if (seen === undefined || revision === null || (revisionSeq ?? 0) <= Math.max(seen, target ?? 0))
    return true
  const key = messageKey(channelNo, revisionSeq ?? 0)
  return applying.get('SELECT 1 FROM message WHERE key = ? AND edge = ?', key, edge) !== undefined
}

/** The handler of the operations on an alarm. */
export function applyAlarmOperation(
  applying: Applying,
  operation: Operation,
  by: Participant & { row: { key: number } },
): Stored {
  const { name, edge, data } = operation
  const { directory } = applying
  const seq = seqOf(by.row.key)
  const alarms = new StoredAlarms(applying, actorOf(by.person), timeOf(applying, operation))
  const target = alarms.ofMessage(by.channel.no, seq)
  if (target === undefined) throw notAnAlarm(seq)
  const alarm = shownAlarm(alarms, target, data?.shown)
  admitAlarmOperation(alarms, operation, alarm, { ...by, directory })
  const answer = data?.answer as Answer | undefined
  const isOutdated = name === 'acknowledge' && !isCovered(applying, alarms, operation, alarm)
  if (isOutdated && answer !== 'help') throw alarmChanged()
  const [personNo, at] = [by.person.no, Math.max(alarm.at, timeOf(applying, operation))]
  const site = applying.directory.edgesByNo.get(edge ?? 0)?.name ?? null
  const { rules } = alarms
  const isNew =
    name === 'acknowledge'
      ? rules.acknowledge(
          alarm.id,
          { personNo, at, site },
          { answer, isOutdated, duty: (data as DutyData | undefined)?.duty },
        )
      : performOnAlarm(operation, alarm, { ...by, source: alarms, rules, directory, at, site })
  if (name === 'cancelAlarm') announceCancellation(applying, alarm)
  return isNew ? { seq } : { seq, duplicate: true }
}

/**
 * Call it after a deletion. An alarm is cancelled with its last report.
 * @param formerData the message's `data` until then
 */
export function cancelAlarmOf(
  applying: Applying,
  key: number,
  formerData: string | null,
  actor: Actor,
): void {
  const alarms = new StoredAlarms(applying, actor)
  const { joins, ack }: MessageData = JSON.parse(formerData ?? '{}')
  const alarm = alarms.ofMessage(channelNoOf(key), (ack && joins) || seqOf(key))
  const by = applying.directory.people.get(actor.id)?.no ?? null
  if (alarm === undefined) return
  const isLast = alarms.remainingReports(alarm, 1).length === 0
  announceDeletion(applying, alarm, seqOf(key), isLast)
  if (isLast) cancel(applying, alarms, alarm, by)
}

function cancel(applying: Applying, alarms: StoredAlarms, alarm: Alarm, by: number | null): void {
  alarms.rules.close(alarm.id, 'cancelled', applying.at, by)
  if (alarm.alarmKey === null) return
  // The key is part of the message, and often says as much as its text.
  applying.run('UPDATE alarm SET alarmKey = NULL WHERE id = ?', alarm.id)
  applying.changed('alarm', alarm.id)
}

export function cancelAlarmsIn(applying: Applying, channel: ChannelRecord, actor: Actor): void {
  const alarms = new StoredAlarms(applying, actor)
  const by = applying.directory.people.get(actor.id)?.no ?? null
  const lasting = (['cleared', 'taken'] as const).flatMap((state) => alarms.inState(state, channel.no))
  for (const { id } of [...alarms.openIn(channel.no), ...lasting])
    alarms.rules.close(id, 'cancelled', applying.at, by)
}

/** Closes the alarms that waited only for users who have left their channel or are suspended. */
export function closeCompleteAlarms(applying: Applying, actor: Actor): void {
  const alarms = new StoredAlarms(applying, actor)
  for (const alarm of alarms.open()) alarms.rules.closeIfComplete(alarm, applying.at)
}

/**
 * Removes the alarms whose last reports retention removes. Open ones expire first, which closes their escalations.
 * @returns those that had not ended, as they were before
 */
export function dropAlarms(applying: Applying, channel: ChannelRecord, floor: number): Alarm[] {
  const kept = keepReported(applying, channel, floor)
  const rows = new AlarmRows(applying)
  const sql = `SELECT id FROM alarm WHERE channelNo = ? AND seq < ? AND (closeReason IS NULL OR state IN ('cleared', 'taken')) ORDER BY seq`
  const all = applying.all<{ id: string }>(sql, channel.no, floor).map(({ id }) => id)
  const ids = all.filter((id) => !kept.includes(id))
  const dropped = ids.flatMap((id) => rows.get(id) ?? [])
  expireAlarms(applying, ids, systemActor)
  removeAlarms(applying, channel.no, 0, floor)
  return dropped
}

/** Lets the alarms that begin below the floor continue with their later reports. @returns their IDs */
function keepReported(applying: Applying, channel: ChannelRecord, floor: number): string[] {
  const alarms = new StoredAlarms(applying, systemActor)
  const sql = `SELECT id FROM alarm WHERE channelNo = ? AND seq < ? AND +grouped > 0 AND +state IS NOT 'ended' ORDER BY seq`
  return applying.all<{ id: string }>(sql, channel.no, floor).flatMap(({ id }) => {
    const alarm = alarms.get(id)
    if (alarm === undefined || stateOf(alarm) === 'ended') return []
    const [newest] = alarms.remainingReports(alarm, 1, floor)
    if (newest === undefined) {
      // Its row outlasts this floor if its current text is a later, deleted message.
      if ((alarm.textSeq ?? 0) >= floor) cancel(applying, alarms, alarm, null)
      return []
    }
    const textSeq = (alarm.textSeq ?? 0) < floor ? newest : alarm.textSeq
    const earlier = alarm.earlier.filter(([position]) => position >= floor && position !== textSeq)
    if (textSeq !== alarm.textSeq || earlier.length < alarm.earlier.length || alarm.state === null) {
      alarms.update({ ...alarm, state: stateOf(alarm), textSeq, earlier }, 'changed')
      // An edge node may get the floor first, and remove these with the alarm's previous row.
      applying.changed('alarm_recipients', id)
      for (const { personNo } of alarms.acknowledgements(id))
        applying.changed('acknowledgement', `${personNo} ${id}`)
    }
    return id
  })
}

/** @returns the number of alarms that have expired */
export function expireAlarms(applying: Applying, ids: readonly string[], actor: Actor): number {
  const { rules } = new StoredAlarms(applying, actor)
  return ids.filter((id) => rules.close(id, 'expired', applying.at, null)).length
}

/** An operation that was queued at a site counts from the time at which it was written. */
export const timeOf = ({ at }: Applying, { writtenAt = at }: Operation): number => Math.min(writtenAt, at)
export const actorOf = (person: PersonRecord): Actor => ({ id: person.id, name: person.name, remote: '' })
