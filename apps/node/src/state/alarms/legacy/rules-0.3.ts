/** The alarm rules of 0.3.0. They apply while any core node runs that version, and must never change: nodes would diverge. */
import type { AckRequest, CloseReason } from '@holdfast/api/contract/alarm-state'
import {
  type Acknowledgement,
  type Alarm,
  type AlarmMessage,
  type AlarmSource,
  type AlarmStore,
  type Audience,
  newAlarm,
  type Rules,
} from '../alarm.ts'

/** From this many open alarms of one sender in one channel on, a further one may join one of them. */
export const maxOpenAlarms = 20

/** The open alarm that a message joins instead of opening its own. An escalation never joins one. */
function alarmToJoin(source: AlarmSource, message: AlarmMessage): Alarm | undefined {
  const { ack, alarmKey, allClear, escalates } = message
  if (allClear || escalates) return undefined
  const open = source.openOf(message.channelNo, message.senderNo)
  const sameKey = open.find((alarm) => alarm.alarmKey === alarmKey)
  if (sameKey !== undefined || ack === undefined || open.length < maxOpenAlarms) return sameKey
  // An acknowledged or less strict alarm would hide the new one: it rings less, escalates later or closes sooner.
  return open.findLast(
    (alarm) =>
      alarm.taken === null &&
      alarm.priority >= message.priority &&
      alarm.ack.withinMs <= ack.withinMs &&
      (alarm.ack.from === 'all' || ack.from === 'any'),
  )
}

export class Rules030 implements Rules {
  readonly #store: AlarmStore
  readonly #audience: Audience

  constructor(store: AlarmStore, audience: Audience) {
    this.#store = store
    this.#audience = audience
  }

  joinData(message: AlarmMessage): { joins: number } | undefined {
    const joined = alarmToJoin(this.#store, message)
    return joined && { joins: joined.seq }
  }

  post(message: AlarmMessage): string | undefined {
    const { ack, alarmKey, allClear, channelNo, senderNo, at } = message
    if (allClear) {
      for (const alarm of this.#store.openOf(channelNo, senderNo))
        if (alarm.alarmKey === alarmKey && !alarm.isMixed) this.close(alarm.id, 'all-clear', at, senderNo)
      return undefined
    }
    const joined = alarmToJoin(this.#store, message)
    if (joined === undefined) return ack && this.#open(message, ack)
    const isMixed = joined.isMixed || joined.alarmKey !== alarmKey
    this.#store.update({ ...joined, grouped: joined.grouped + 1, isMixed }, 'grouped')
    return joined.id
  }

  acknowledge(id: string, acknowledgement: Acknowledgement): boolean {
    const alarm = this.#store.get(id)
    if (alarm === undefined || this.#store.hasAcknowledged(id, acknowledgement.personNo)) return false
    this.#answer(alarm, acknowledgement)
    const original = alarm.escalates === null ? undefined : this.#store.get(alarm.escalates)
    if (original !== undefined) this.#answer(original, acknowledgement)
    return true
  }

  remind(id: string, reminderId: string): boolean {
    const alarm = this.#store.get(id)
    if (alarm === undefined || alarm.closed !== null || alarm.reminderId === reminderId) return false
    this.#store.update({ ...alarm, reminders: alarm.reminders + 1, reminderId }, 'reminded')
    return true
  }

  close(id: string, reason: CloseReason, at: number, by: number | null): boolean {
    const alarm = this.#store.get(id)
    if (alarm === undefined || alarm.closed !== null) return false
    this.#store.update({ ...alarm, closed: { reason, at, by } }, 'closed')
    for (const escalation of this.#store.escalationsOf(id)) this.close(escalation.id, reason, at, by)
    return true
  }

  closeIfComplete(alarm: Alarm, at: number): void {
    if (alarm.taken !== null && this.#isComplete(alarm, this.#store.recipients(alarm.id)))
      this.close(alarm.id, 'acknowledged', at, null)
  }

  #open(message: AlarmMessage, ack: AckRequest): string {
    const { id, channelNo, senderNo, escalates } = message
    const alarm = newAlarm(message, ack)
    const recipients = this.#audience.members(channelNo).filter((no) => no !== senderNo)
    this.#store.create(alarm, recipients)
    // A site forwards urgent messages first, so an escalation may precede its alarm.
    for (const escalation of escalates ? [alarm] : this.#store.escalationsOf(id)) this.#link(escalation)
    return id
  }

  /** Reconciles an escalation with its original, which may have been answered elsewhere during an outage. */
  #link(escalation: Alarm): void {
    let original = this.#store.get(escalation.escalates ?? '')
    if (original === undefined) return
    if (escalation.step > original.step) {
      original = { ...original, step: escalation.step }
      this.#store.update(original, 'escalated')
    }
    const { closed, taken } = original
    if (closed !== null) this.close(escalation.id, closed.reason, escalation.at, closed.by)
    else if (taken !== null) this.close(escalation.id, 'acknowledged', escalation.at, taken.personNo)
    else if (escalation.taken !== null) this.#answer(original, { ...escalation.taken, site: null })
  }

  /** A user who answers an escalation takes the original alarm, but counts there only as one of its recipients. */
  #answer(alarm: Alarm, acknowledgement: Acknowledgement): void {
    const store = this.#store
    const { id } = alarm
    const { personNo, at } = acknowledgement
    const recipients = store.recipients(id)
    if (recipients.includes(personNo) && !store.hasAcknowledged(id, personNo))
      store.addAcknowledgement(alarm, acknowledgement)
    if (alarm.taken === null) {
      store.update({ ...alarm, taken: { personNo, at } }, 'taken')
      for (const escalation of store.escalationsOf(id))
        this.close(escalation.id, 'acknowledged', at, personNo)
    }
    if (alarm.closed === null && (alarm.ack.from === 'any' || this.#isComplete(alarm, recipients)))
      this.close(id, 'acknowledged', at, personNo)
  }

  /** Recipients who have left the channel or are no longer active cannot answer, so the alarm does not wait for them. */
  #isComplete({ id, channelNo }: Alarm, recipients: readonly number[]): boolean {
    const members = new Set(this.#audience.members(channelNo))
    const expected = recipients.filter((no) => members.has(no))
    return (
      this.#store.countAcknowledged(id) >= expected.length &&
      expected.every((no) => this.#store.hasAcknowledged(id, no))
    )
  }
}
