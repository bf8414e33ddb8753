/** Applies reports and all-clears by the table in alarm-states.ts. */
import type { AckRequest, CloseReason } from '@holdfast/api/contract/alarm-state'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { coreSupports } from '../feature-gates.ts'
import {
  type Acknowledgement,
  type Alarm,
  type AlarmEdit,
  type AlarmEnd,
  type AlarmMessage,
  isAnswerable,
  isDelayed,
  type Reply,
  timerOf,
} from './alarm.ts'
import { isForSummary, type Match, matchOf } from './alarm-match.ts'
import { isAbout, unresolvedMembers } from './alarm-members.ts'
import { delayAfter, limited, newFault, reported, textsOf } from './alarm-reports.ts'
import { isWaiting, stateOf } from './alarm-states.ts'
import { OperatorActions } from './operator-actions.ts'
import { joinedAfter } from './roll-call.ts'

const delayed = { silenced: true, delayed: true } as const

export class AlarmRules extends OperatorActions {
  /** The fields that a message gains from the alarm that it opens, joins or names. */
  joinData(
    message: AlarmMessage,
  ): Pick<MessageData, 'joins' | 'repeats' | 'stillActive' | 'noFault' | keyof typeof delayed> {
    if (message.allClear) {
      if (this.#leavesActive(message)) return { stillActive: true }
      const named = this.clearedBy(message)
      if (!named.some((alarm) => isAbout(message, alarm)) && coreSupports(this.directory, 'alarmReceipts'))
        return { noFault: true }
      const cleared = named.filter((alarm) => stateOf(alarm) !== 'ended')
      return cleared.length > 0 && cleared.every((alarm) => isTransient(alarm, message)) ? delayed : {}
    }
    const match = matchOf(this.store, message)
    const waits = delayAfter(message, match) !== undefined && !message.isSilenced && delayed
    if (match === undefined || match.action === 'open' || match.action === 'resume') return { ...waits }
    const { alarm, action } = match
    return {
      joins: alarm.seq,
      ...waits,
      ...(action === 'count' && alarm.taken !== null && { repeats: true }),
    }
  }

  /** Applies a new message. @returns the ID of the alarm that it opened or joined */
  post(message: AlarmMessage): string | undefined {
    if (message.allClear) return void this.#clear(message)
    const { ack, at, position, clientId, onShift } = message
    const match = matchOf(this.store, message)
    if (match === undefined || match.action === 'open' || match.action === 'resume')
      return ack && this.#openFor(message, ack, match)
    const { alarm, action } = match
    const grouped = alarm.grouped + 1
    if (action === 'note') this.update({ ...alarm, grouped }, 'grouped')
    else {
      const reportedAt = Math.max(at, alarm.reportedAt ?? 0)
      const changes = { grouped, reportedAt, clearedAt: null, ...reported(message, match) }
      const changed = { ...alarm, ...changes }
      // When everyone is asked again, the shift that has left is not missing.
      if (action === 'revise' && changed.ack.onShift)
        this.store.setRecipients(
          alarm.id,
          alarm.help.map(({ personNo }) => personNo),
        )
      if (alarm.closed === null) this.addRecipients(changed, onShift)
      if (action === 'revise') this.revise(alarm, { clientId, position, textSeq: position, at }, changes)
      else this.update(changed, 'grouped')
    }
    return alarm.id
  }

  edit(id: string, edit: AlarmEdit): void {
    const alarm = this.store.get(id)
    if (alarm === undefined || edit.isNote || !isAnswerable(alarm)) return
    const earlier =
      alarm.taken === null ? textsOf(alarm).filter(([position]) => position !== edit.textSeq) : []
    // The targets of its steps have the wrong text, so those steps stay due. An alarm for everyone first collects its new answers.
    this.revise(alarm, edit, { digest: null, earlier: limited(earlier) }, alarm.ack.from === 'any')
  }

  /** Each return of a flapping fault is a new alarm, so the button that someone presses may belong to an earlier one. */
  override acknowledge(id: string, acknowledgement: Acknowledgement, reply: Reply = {}): boolean {
    const alarm = this.store.get(id)
    if (alarm === undefined || !super.acknowledge(id, acknowledgement, reply)) return false
    const latest = alarm.closed && alarm.alarmKey !== null && this.store.latestWithKey(alarm, alarm.alarmKey)
    if (latest && !reply.isOutdated && acknowledgement.at >= latest.at && isSameReturn(alarm, latest))
      super.acknowledge(latest.id, acknowledgement)
    return true
  }

  /** Cancelling also ends a taken or cleared alarm, and expiry a cleared one. */
  override close(id: string, reason: CloseReason, at: number, by: number | null): boolean {
    if (super.close(id, reason, at, by)) return true
    const alarm = this.store.get(id)
    const ends = reason === 'cancelled' || (reason === 'expired' && alarm?.state === 'cleared')
    return ends && this.#end(alarm, reason)
  }

  #openFor(message: AlarmMessage, ack: AckRequest, match: Match | undefined): string {
    if (isForSummary(message))
      return this.open(message, { withinMs: ack.withinMs, from: 'any' }, { fault: { summary: true } })
    const { at, senderNo } = message
    const fault = newFault(message, match)
    // A return may clear again before its delay is over, so it must not take the place of an alarm that nobody has seen.
    const previous = match?.action === 'resume' && fault.delayedUntil !== undefined ? undefined : match
    this.#end(previous?.alarm, 'replaced')
    const resumed = previous?.action === 'resume' && {
      ...reported(message, previous),
      textSeq: message.position,
      timer: timerOf(previous.alarm),
      escalatedEarly: previous.alarm.escalatedEarly,
    }
    const isOver = message.fault?.isOver && !fault.latching && !ack.rollCall
    return this.open(message, ack, {
      ...resumed,
      fault: isOver ? { ...fault, isOver: true } : fault,
      ...(isOver && { closed: { reason: 'all-clear', at, by: senderNo } }),
    })
  }

  #clear(message: AlarmMessage): void {
    const { isSilenced } = message
    const rollCall = this.store.openCollector(message, 'roll-call')
    const joined = rollCall && joinedAfter(rollCall, message)
    if (rollCall && joined?.length !== rollCall.fault?.joined?.length)
      this.update({ ...rollCall, fault: { ...rollCall.fault, joined } }, 'changed')
    for (const alarm of this.clearedBy(message)) {
      if (!isAbout(message, alarm)) continue
      const members = unresolvedMembers(alarm, message)
      if (members.length > 0) {
        this.update({ ...alarm, fault: { ...alarm.fault, members } }, 'changed')
        continue
      }
      const wasBrief = isTransient(alarm, message)
      // A fault that came and went during maintenance concerns nobody, even if it is latching.
      const wasTest = isSilenced === true && alarm.wasSilenced && alarm.help.length === 0
      const closes = alarm.closed === null && (wasTest || wasBrief || this.endsAtAllClear(alarm))
      this.recordAllClear({ ...alarm, wasSilenced: alarm.wasSilenced || wasBrief }, message, closes)
      if (isSilenced || wasBrief) this.#end(this.store.get(alarm.id), 'ended')
    }
  }

  /** Whether an all-clear names an active fault and ends none. */
  #leavesActive(message: AlarmMessage): boolean {
    const { alarmKey } = message
    const named = alarmKey === undefined ? [] : this.store.unclearedWithKey(message, alarmKey)
    const isActive = (alarm: Alarm) => stateOf(alarm) !== 'ended' && !alarm.fault?.summary
    const ends = (alarm: Alarm) => isAbout(message, alarm) && unresolvedMembers(alarm, message).length === 0
    return named.some(isActive) && !this.clearedBy(message).filter(isActive).some(ends)
  }

  /** @returns whether a taken or cleared alarm has ended */
  #end(alarm: Alarm | undefined, event: AlarmEnd): boolean {
    if (!alarm?.closed || stateOf(alarm) === 'ended') return false
    this.update({ ...alarm, state: 'ended' }, event)
    return true
  }
}

/** A fault that clears before its delay is over concerns nobody. */
const isTransient = (alarm: Alarm, allClear: AlarmMessage): boolean =>
  alarm.closed === null && isDelayed(alarm, allClear.at) && !alarm.fault?.latching && alarm.help.length === 0

const isSameReturn = (alarm: Alarm, latest: Alarm): boolean =>
  timerOf(latest) === timerOf(alarm) &&
  isWaiting(latest) &&
  latest.ack.from === 'any' &&
  latest.priority === alarm.priority &&
  textsOf(latest).every(([, digest]) => textsOf(alarm).some(([, shown]) => shown === digest))
