/**
 * Answers, revisions and escalations of an alarm. They use no clock and no database: the state machine runs them on its rows, and a
 * site on an `AlarmOverlay`. alarm-access.ts has the permissions.
 */

import type { AckRequest, AlarmState, CloseReason } from '@holdfast/api/contract/alarm-state'
import { lru } from '../../platform/lru.ts'
import type { Directory } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import {
  type Acknowledgement,
  type Alarm,
  type AlarmEdit,
  type AlarmEvent,
  type AlarmMessage,
  type AlarmStore,
  type Answer,
  type Audience,
  dueStepOf,
  helpId,
  isAnswerable,
  isClearable,
  isCurrentCopy,
  isReopened,
  newAlarm,
  type Reply,
  reopenId,
  revisionId,
} from './alarm.ts'
import { askedMembers, audienceOf, followsMembers, isAwaited, recipientsOf } from './alarm-access.ts'
import { hasPaused, nextState, stateOf } from './alarm-states.ts'
import { afterRoleAnswer, unansweredRoles } from './role-answers.ts'

const maxLastMissing = 1000
/**
 * By alarm ID, the index of the recipient who was last found missing. Every answer looks for a missing recipient, and starting there
 * keeps the lookups linear in the recipients. The search wraps around, so its result does not depend on this hint.
 */
const lastMissing = lru<string, number>(maxLastMissing)

export abstract class AlarmActions {
  protected readonly store: AlarmStore
  protected readonly directory: Directory
  readonly #audience: Audience

  constructor(store: AlarmStore, directory: Directory) {
    this.store = store
    this.directory = directory
    this.#audience = audienceOf(directory)
  }

  /** The `state` to store with a changed alarm. */
  #stateFor(alarm: Alarm): AlarmState {
    const { channelsByNo, settings } = this.directory
    if (alarm.closed === null && alarm.fault?.summary && !coreSupports(this.directory, 'faultOwners'))
      return 'cleared'
    const stored = alarm.state === null && this.store.get(alarm.id)
    const { clearing } = settings.get(`alarms.policy.${channelsByNo.get(alarm.channelNo)?.id}`)
    return nextState(alarm, alarm.state ?? (stored ? stateOf(stored) : 'ringing'), Boolean(clearing))
  }

  protected update(alarm: Alarm, event: AlarmEvent, personNo?: number): void {
    this.store.update({ ...alarm, state: this.#stateFor(alarm) }, event, personNo)
  }

  /** Whether a revision gets a new deadline. A running one is never postponed, but people who answered before it passed get their time again. */
  #restartsDeadline(alarm: Alarm, at: number): boolean {
    // People whose answers no longer count get the whole time again. A flapping panel cannot postpone a roll call that nobody answers.
    if (alarm.ack.rollCall === true && (alarm.taken !== null || hasPaused(alarm, at))) return true
    const hasPassed = dueStepOf(alarm) > 0 || at - (alarm.reportedAt ?? alarm.at) > alarm.ack.withinMs
    return alarm.closed !== null || (alarm.taken !== null && hasPassed)
  }

  /** Also records a late acknowledgement. @returns false for a repeated one that answers for no further duty role */
  acknowledge(
    id: string,
    acknowledgement: Acknowledgement,
    { answer, isOutdated, duty }: Reply = {},
  ): boolean {
    const alarm = this.store.get(id)
    if (alarm === undefined) return false
    const help = helpAfter(alarm, acknowledgement, answer)
    const isNew =
      !this.store.hasAcknowledged(id, acknowledgement.personNo) ||
      afterRoleAnswer(this.directory, alarm, acknowledgement, duty) !== alarm
    if (!isNew && help === alarm.help && !isEarliest(alarm, acknowledgement)) return false
    const reopens = help.length > 0 && isAnswerable(alarm)
    const answered = { ...alarm, help, closed: reopens ? null : alarm.closed }
    if (help !== alarm.help) this.update(answered, answer === 'help' ? 'help' : 'safe')
    if (isOutdated) return help !== alarm.help
    this.answer(this.#withRoleAnswer(answered, acknowledgement, duty), acknowledgement, true)
    if (alarm.escalates !== null) this.#takeOriginal(alarm, acknowledgement)
    return true
  }

  #withRoleAnswer(alarm: Alarm, acknowledgement: Acknowledgement, duty?: Reply['duty']): Alarm {
    const answered = afterRoleAnswer(this.directory, alarm, acknowledgement, duty)
    if (answered !== alarm) this.update(answered, 'changed')
    return answered
  }

  /** @returns false for a retry, or if the alarm is closed */
  remind(id: string, reminderId: string): boolean {
    const alarm = this.store.get(id)
    if (alarm === undefined || alarm.closed !== null || alarm.reminderId === reminderId) return false
    this.update({ ...alarm, reminders: alarm.reminders + 1, reminderId }, 'reminded')
    return true
  }

  /** Asks again for a taken alarm. @returns false unless `clientId` is its current `reopenId` */
  reopen(id: string, clientId: string, at: number): boolean {
    const alarm = this.store.get(id)
    if (!alarm?.closed || !isClearable(alarm) || clientId !== reopenId(alarm)) return false
    const { seq, revisionSeq, textSeq } = alarm
    this.revise(alarm, { clientId, position: revisionSeq ?? seq, textSeq: textSeq ?? seq, at }, {})
    return true
  }

  /** A person's all-clear. @returns false unless the alarm `isClearable` */
  markCleared(id: string, at: number, by: number | null): boolean {
    const alarm = this.store.get(id)
    if (alarm === undefined || !isClearable(alarm)) return false
    this.update({ ...alarm, clearedAt: at }, 'cleared')
    this.close(id, 'all-clear', at, by)
    return true
  }

  /** Closes an alarm and its escalations. @returns false if it was not open */
  close(id: string, reason: CloseReason, at: number, by: number | null): boolean {
    const alarm = this.store.get(id)
    if (alarm === undefined || alarm.closed !== null) return false
    if (followsMembers(alarm)) this.addRecipients(alarm)
    this.update({ ...alarm, closed: { reason, at, by } }, 'closed')
    this.#reconcile(id, at, by)
    return true
  }

  /** Closes an acknowledged alarm whose missing recipients can no longer answer. */
  closeIfComplete(alarm: Alarm, at: number): void {
    if (alarm.taken !== null && this.#isComplete(alarm)) this.close(alarm.id, 'acknowledged', at, null)
  }

  protected open(message: AlarmMessage, ack: AckRequest, fields: Partial<Alarm>): string {
    const { id, at, digest, position, escalates } = message
    const alarm: Alarm = {
      ...newAlarm(message, ack),
      ...{ digest, reportedAt: at, revisionSeq: position, textSeq: position },
      ...{ copiedRevision: escalates?.revision ?? null, escalatedHelp: escalates?.help ?? null },
      ...fields,
    }
    this.store.create({ ...alarm, state: this.#stateFor(alarm) }, this.#members(alarm, message.onShift))
    // A site forwards urgent messages first, so an escalation may precede its alarm.
    for (const escalation of escalates ? [alarm] : this.store.escalationsOf(id)) this.#link(escalation)
    // The repeats of 1 fault must not crowd other alarms off a pager.
    for (const copy of escalates?.replaces ? this.store.escalationsOf(escalates.id, 'open') : [])
      if (
        copy.step === escalates?.replaces &&
        copy.channelNo === alarm.channelNo &&
        copy.escalatedHelp === alarm.escalatedHelp &&
        copy.copiedRevision === alarm.copiedRevision
      )
        this.close(copy.id, 'cancelled', at, null)
    return id
  }

  /** Asks everyone again. Requests for help stay, and escalate with the new text. */
  protected revise(
    alarm: Alarm,
    { clientId, position, textSeq, at }: AlarmEdit,
    changes: Partial<Alarm>,
    keepsSteps = false,
  ): void {
    const revised: Alarm = {
      ...alarm,
      earlier: alarm.taken === null ? alarm.earlier : [],
      ...{ handedBack: null, seenSafe: [] },
      ...(alarm.fault?.roleAnswers && { fault: { ...alarm.fault, roleAnswers: undefined } }),
      ...{ ...changes, revision: clientId, revisionSeq: position, textSeq },
      ...{ taken: null, closed: null, isEscalationTaken: false },
      firstTakenAt: alarm.firstTakenAt ?? alarm.taken?.at ?? null,
      help: alarm.help.map(({ takenBy: _, ...request }) => request),
    }
    this.store.removeAcknowledgements(alarm.id)
    this.addRecipients(alarm)
    this.update(
      this.#restartsDeadline(alarm, at)
        ? { ...revised, timer: revisionId(revised), ...(!keepsSteps && { step: 0, escalatedEarly: null }) }
        : revised,
      revised.handedBack ? 'handed-back' : isReopened(revised) ? 'reopened' : 'revised',
    )
    this.#reconcile(alarm.id, at, null)
  }

  /** The alarms that an all-clear names. One that waited at a site, or in an isolated node's log, says nothing about a later report. */
  protected clearedBy(message: AlarmMessage): Alarm[] {
    const { alarmKey, at, clearsUntil = at } = message
    return (alarmKey === undefined ? [] : this.store.unclearedWithKey(message, alarmKey)).filter(
      ({ isMixed, reportedAt }) => !isMixed && Math.min(at, clearsUntil) >= (reportedAt ?? 0),
    )
  }

  protected recordAllClear(alarm: Alarm, { at, senderNo }: AlarmMessage, closes: boolean): void {
    this.update({ ...alarm, clearedAt: at }, closes ? 'changed' : 'cleared')
    if (closes) this.close(alarm.id, 'all-clear', at, senderNo)
  }

  /** A detector's reset does not account for missing people, so only a person's all-clear ends a roll call. */
  protected endsAtAllClear({ ack, help, senderNo, fault }: Alarm): boolean {
    if (help.length > 0 || fault?.latching) return false
    return !ack.rollCall || this.directory.peopleByNo.get(senderNo)?.kind === 'person'
  }

  protected answer(alarm: Alarm, acknowledgement: Acknowledgement, isRecipient: boolean): void {
    const store = this.store
    const { id, ack } = alarm
    const { personNo, at } = acknowledgement
    const isFirst = isEarliest(alarm, acknowledgement)
    if (isRecipient && (isFirst || !store.hasAcknowledged(id, personNo)))
      store.addAcknowledgement(alarm, acknowledgement)
    const settles = isAnswerable(alarm)
    let { closed } = alarm
    if (ack.from === 'any' && closed?.reason === 'acknowledged' && at < closed.at)
      closed = { ...closed, at, by: personNo }
    if (isFirst || closed !== alarm.closed)
      this.update({ ...alarm, closed, taken: isFirst ? { personNo, at } : alarm.taken }, 'taken')
    if (settles && (ack.from === 'any' || this.#isComplete(alarm)))
      this.close(id, 'acknowledged', at, personNo)
    else if (alarm.clearedAt !== null && this.endsAtAllClear(alarm))
      this.close(id, 'all-clear', at, alarm.senderNo)
    this.#reconcile(id, at, personNo)
  }

  /** Answering an escalation takes its original, but never reports anybody as safe. */
  #takeOriginal(escalation: Alarm, acknowledgement: Acknowledgement): void {
    const original = this.store.get(escalation.escalates ?? '')
    if (original === undefined || !isCurrentCopy(this.store, escalation, original)) return
    const { personNo, at } = acknowledgement
    if (escalation.escalatedHelp !== null) {
      const help = original.help.map((each) =>
        helpId(each) === escalation.escalatedHelp ? { takenBy: personNo, ...each } : each,
      )
      this.update({ ...original, help }, 'changed')
      this.#reconcile(original.id, at, personNo)
    } else {
      const taken = { ...original, isEscalationTaken: true }
      const isRecipient =
        !taken.ack.rollCall && recipientsOf(this.store, this.directory, taken).includes(personNo)
      this.update(taken, 'changed')
      this.answer(this.#withRoleAnswer(taken, acknowledgement), acknowledgement, isRecipient)
    }
  }

  /** Connects a new escalation with its original, which may have been answered or revised elsewhere during an outage. */
  #link(escalation: Alarm): void {
    const original = this.store.get(escalation.escalates ?? '')
    if (original === undefined) return
    const { step, escalatedHelp, taken, at } = escalation
    if (escalatedHelp === null && step > original.step && isCurrentCopy(this.store, escalation, original))
      this.update({ ...original, step }, 'escalated')
    if (taken !== null) this.#takeOriginal(escalation, { ...taken, site: null })
    this.#reconcile(original.id, at, null)
  }

  /** Closes the escalations that an alarm no longer needs, and names its earliest taker in them. */
  #reconcile(id: string, at: number, by: number | null): void {
    const original = this.store.get(id)
    if (original === undefined || original.escalates !== null) return
    const { ack, taken, closed } = original
    const hasTaker = ack.from === 'any' && taken !== null
    for (const escalation of this.store.escalationsOf(id, hasTaker ? 'all' : 'open')) {
      const reason = escalation.closed === null ? this.#obsolescence(escalation, original) : null
      if (reason !== null) this.close(escalation.id, reason, at, closed?.by ?? by)
      const current = reason === null ? escalation : this.store.get(escalation.id)
      if (
        !hasTaker ||
        current?.closed?.reason !== 'acknowledged' ||
        !isCurrentCopy(this.store, current, original)
      )
        continue
      if (current.taken?.personNo !== taken.personNo)
        this.update({ ...current, taken, closed: { ...current.closed, by: taken.personNo } }, 'taken')
    }
  }

  /** The reason to close an escalation; null: it is still needed. */
  #obsolescence(escalation: Alarm, original: Alarm): CloseReason | null {
    const { escalatedHelp } = escalation
    if (!isCurrentCopy(this.store, escalation, original)) return 'cancelled'
    if (escalatedHelp !== null) {
      const request = original.help.find((each) => helpId(each) === escalatedHelp)
      if (request === undefined) return 'all-clear'
      return original.closed?.reason ?? (request.takenBy === undefined ? null : 'acknowledged')
    }
    const isNobodyMissing = original.help.length > 0 && this.#isComplete({ ...original, help: [] })
    return original.closed?.reason ?? (original.isEscalationTaken || isNobodyMissing ? 'acknowledged' : null)
  }

  #members({ channelNo, senderNo, ack }: Alarm, onShift: readonly number[] = []): readonly number[] {
    return ack.onShift ? onShift : this.#audience.members(channelNo).filter((no) => no !== senderNo)
  }

  /** The stored list has everyone who was asked, including those who have left since. */
  protected addRecipients(alarm: Alarm, onShift?: readonly number[]): void {
    const stored = this.store.recipients(alarm.id)
    const all = new Set([...stored, ...this.#members(alarm, onShift)])
    if (all.size > stored.length) this.store.setRecipients(alarm.id, [...all])
  }

  #isComplete(alarm: Alarm): boolean {
    const { id, channelNo, help } = alarm
    if (help.length > 0) return false
    if (alarm.ack.eachRole) return unansweredRoles(this.directory, alarm).length === 0
    const members = askedMembers(this.directory, channelNo)
    const recipients = this.store.recipients(id)
    const start = lastMissing.get(id) ?? 0
    lastMissing.delete(id)
    for (let i = 0; i < recipients.length; i++) {
      const index = (start + i) % recipients.length
      const personNo = recipients[index] as number
      if (!isAwaited(alarm, members, personNo) || this.store.hasAcknowledged(id, personNo)) continue
      lastMissing.set(id, index)
      return false
    }
    return true
  }
}

const isEarliest = ({ taken }: Alarm, { at }: Acknowledgement): boolean => taken === null || at < taken.at

/** @returns the same list if the answer changes nothing */
function helpAfter(
  { help }: Alarm,
  { personNo, at }: Acknowledgement,
  answer: Answer | undefined,
): Alarm['help'] {
  const own = help.find((each) => each.personNo === personNo)
  if (answer === 'help' && own === undefined) return [...help, { personNo, at }]
  // An answer that was queued at a site does not withdraw a later request.
  return answer === 'safe' && own !== undefined && at >= own.at ? help.filter((each) => each !== own) : help
}
