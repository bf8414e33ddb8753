import { alarmId } from '@holdfast/api/contract/alarm-state'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { Acknowledgement, Alarm } from '../../../state/alarms/alarm.ts'
import { admitAlarmOperation, audienceOf, isAlarmOperation } from '../../../state/alarms/alarm-access.ts'
import { alarmMessageOf } from '../../../state/alarms/alarm-message.ts'
import { AlarmOverlay } from '../../../state/alarms/alarm-overlay.ts'
import type { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { AlarmRules } from '../../../state/alarms/alarm-rules.ts'
import type { Directory } from '../../../state/directory.ts'
import type { PendingEffect } from '../../../state/effects.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'

export interface QueuedAlarmsOptions {
  directory: Directory
  rows: AlarmRows
  conversations: Pick<Conversations, 'sentBefore'>
}

export interface AlarmContent {
  body: string
  data?: MessageData
}

export const concernsAlarms = ({ name, data }: PendingEffect): boolean =>
  name === 'send'
    ? data?.ack !== undefined || data?.alarmKey !== undefined
    : name === 'delete' || isAlarmOperation(name)

/** The stored alarms with a site's queued operations applied in order. On a core node, the queue is always empty. */
export class QueuedAlarms extends AlarmOverlay {
  readonly #o: QueuedAlarmsOptions
  readonly #rules: AlarmRules
  /** The ID of the alarm that each queued message opened or joined, by the message's `alarmId`. */
  readonly #alarmOfMessage = new Map<string, string>()
  readonly #contents = new Map<string, AlarmContent>()
  /** IDs of the alarms that the current operation has changed. */
  #changed = new Set<string>()

  constructor(options: QueuedAlarmsOptions) {
    super(options.rows)
    this.#o = options
    this.#rules = new AlarmRules(this, audienceOf(options.directory))
  }

  /** @returns the IDs of the alarms that the operation changed */
  apply(entry: PendingEffect): Set<string> {
    this.#changed = new Set()
    if (entry.name === 'send') this.#post(entry)
    else this.#perform(entry)
    return this.#changed
  }

  /** The alarm that a stored or queued message opened or joined. */
  ofRef(ref: { from: string; id: string }): Alarm | undefined {
    const id = this.#alarmOfMessage.get(alarmId(ref)) ?? this.#o.rows.ofRef(ref)?.id
    return id === undefined ? undefined : this.get(id)
  }

  /** Undefined: an edge node has not received the message yet. */
  content({ id, channelNo, seq }: Alarm): AlarmContent | undefined {
    return seq === 0 ? this.#contents.get(id) : this.#o.rows.message(channelNo, seq)
  }

  acknowledgements(id: string): Acknowledgement[] {
    const queued = [...(this.added.get(id)?.values() ?? [])]
    const all = [...queued, ...this.#o.rows.acknowledgements(id)]
    return [...new Map(all.map((each) => [each.personNo, each])).values()]
  }

  override create(alarm: Alarm, recipients: readonly number[]): void {
    super.create(alarm, recipients)
    this.#changed.add(alarm.id)
  }

  override update(alarm: Alarm): void {
    super.update(alarm)
    this.#changed.add(alarm.id)
  }

  override addAcknowledgement(alarm: Alarm, acknowledgement: Acknowledgement): void {
    super.addAcknowledgement(alarm, acknowledgement)
    this.#changed.add(alarm.id)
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
    const message = alarmMessageOf(entry, { from, seq: 0, at }, this)
    const id = message && this.#rules.post(message)
    if (!message || !id) return
    this.#alarmOfMessage.set(message.id, id)
    if (id === message.id) this.#contents.set(id, { body, data: data as MessageData })
  }

  #perform(entry: PendingEffect): void {
    const { name, channelNo, personNo, clientId, queued, target, at } = entry
    const alarm = queued
      ? this.ofRef(queued)
      : this.get(this.#o.rows.ofMessage(channelNo, target ?? 0)?.id ?? '')
    if (alarm?.channelNo !== channelNo) return
    if (name === 'delete') {
      const hasOpened = queued ? alarmId(queued) === alarm.id : target === alarm.seq
      if (hasOpened) this.#rules.close(alarm.id, 'cancelled', at, personNo)
    } else if (!this.#isAdmitted(entry, alarm)) return
    else if (name === 'acknowledge') this.#rules.acknowledge(alarm.id, { personNo, at, site: null })
    else if (name === 'remind') this.#rules.remind(alarm.id, clientId)
    else this.#rules.close(alarm.id, 'cancelled', at, personNo)
  }

  /** An operation that the core will reject must not silence an alarm meanwhile. */
  #isAdmitted(entry: PendingEffect, alarm: Alarm): boolean {
    const channel = this.#o.directory.channelsByNo.get(entry.channelNo)
    const person = this.#o.directory.peopleByNo.get(entry.personNo)
    if (channel === undefined || person === undefined) return false
    try {
      admitAlarmOperation(this, entry, alarm, { channel, person })
      return true
    } catch (error) {
      if (error instanceof HoldfastError) return false
      throw error
    }
  }
}
