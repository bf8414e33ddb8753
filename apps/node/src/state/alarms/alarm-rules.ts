/** Applies reports and all-clears by the table in alarm-states.ts. */
import type { AckRequest, CloseReason } from '@holdfast/api/contract/alarm-state'
import {
  type Acknowledgement,
  type Alarm,
  type AlarmEdit,
  type AlarmEnd,
  type AlarmMessage,
  type Fault,
  isAnswerable,
  type Reply,
  strictestTerms,
  timerOf,
} from './alarm.ts'
import { isAbout, membersAfter, remainingMembers, unresolvedMembers } from './alarm-members.ts'
import {
  alarmLimits,
  hasPaused,
  isWaiting,
  type ReportAction,
  reportAction,
  stateOf,
} from './alarm-states.ts'
import { OperatorActions } from './operator-actions.ts'

interface Match {
  alarm: Alarm
  /** `note`: the message asks for nothing, and is only counted. */
  action: ReportAction | 'note'
}

export class AlarmRules extends OperatorActions {
  /** The fields that a message gains from the alarm that it joins or names. */
  joinData(message: AlarmMessage): { joins: number; repeats?: true } | { stillActive: true } | undefined {
    if (message.allClear) return this.#leavesActive(message) ? { stillActive: true } : undefined
    const match = this.#match(message)
    if (match === undefined || match.action === 'open' || match.action === 'resume') return undefined
    const { alarm, action } = match
    return { joins: alarm.seq, ...(action === 'count' && alarm.taken !== null && { repeats: true }) }
  }

  /** Applies a new message. @returns the ID of the alarm that it opened or joined */
  post(message: AlarmMessage): string | undefined {
    if (message.allClear) return void this.#clear(message)
    const { ack, at, position, clientId } = message
    const match = this.#match(message)
    if (match === undefined || match.action === 'open' || match.action === 'resume')
      return ack && this.#openFor(message, ack, match)
    const { alarm, action } = match
    const grouped = alarm.grouped + 1
    if (action === 'note') this.update({ ...alarm, grouped }, 'grouped')
    else {
      const reportedAt = Math.max(at, alarm.reportedAt ?? 0)
      const changes = { grouped, reportedAt, clearedAt: null, ...reported(alarm, message, action) }
      if (action === 'revise') this.revise(alarm, { clientId, position, textSeq: position, at }, changes)
      else {
        if (alarm.closed === null) this.addRecipients(alarm)
        this.update({ ...alarm, ...changes }, 'grouped')
      }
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

  #match(message: AlarmMessage): Match | undefined {
    const { ack, allClear, escalates, isFromPerson, isSilenced, at } = message
    if (allClear || escalates) return undefined
    const rollCall =
      ack?.rollCall && !isFromPerson && !isSilenced && this.store.openCollector(message, 'roll-call')
    if (rollCall) {
      const isOver = rollCall.clearedAt !== null || hasPaused(rollCall, at)
      return { alarm: rollCall, action: isOver ? 'revise' : 'count' }
    }
    const alarm = this.#latestAbout(message)
    if (ack === undefined) return alarm?.closed === null ? { alarm, action: 'note' } : undefined
    const match = alarm && { alarm, action: reportAction(alarm, message) }
    const summary =
      alarm?.closed !== null && isForSummary(message) && this.store.openCollector(message, 'summary')
    return summary ? { alarm: summary, action: 'revise' } : match
  }

  /** Without a key, the text identifies a program's fault. Each alarm that a person raises is a new one. */
  #latestAbout(message: AlarmMessage): Alarm | undefined {
    const { alarmKey, digest, isFromPerson } = message
    if (alarmKey === undefined && isFromPerson) return undefined
    const alarm =
      alarmKey === undefined
        ? this.store.openWithDigest(message, digest)
        : this.store.latestWithKey(message, alarmKey)
    return alarm?.isMixed || alarm?.fault?.summary ? undefined : alarm
  }

  #openFor(message: AlarmMessage, ack: AckRequest, match: Match | undefined): string {
    if (isForSummary(message))
      return this.open(message, { withinMs: ack.withinMs, from: 'any' }, { fault: { summary: true } })
    this.#end(match?.alarm, 'replaced')
    const { at, senderNo } = message
    const fault = faultOf(message)
    const resumed = match?.action === 'resume' && {
      ...reported(match.alarm, message, 'resume'),
      textSeq: message.position,
      timer: timerOf(match.alarm),
      escalatedEarly: match.alarm.escalatedEarly,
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
    for (const alarm of this.clearedBy(message)) {
      if (!isAbout(message, alarm)) continue
      const members = unresolvedMembers(alarm, message)
      if (members.length > 0) {
        this.update({ ...alarm, fault: { ...alarm.fault, members } }, 'changed')
        continue
      }
      // A fault that came and went during maintenance concerns nobody, even if it is latching.
      const wasTest = isSilenced === true && alarm.wasSilenced && alarm.help.length === 0
      this.recordAllClear(alarm, message, alarm.closed === null && (wasTest || this.endsAtAllClear(alarm)))
      if (isSilenced) this.#end(this.store.get(alarm.id), 'ended')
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

const isEvent = ({ alarmKey, fault }: AlarmMessage): boolean =>
  alarmKey === undefined || fault?.event === true

/** No all-clear can tell whether an event is still active at the end of a silence, so 1 alarm lists them all. */
const isForSummary = (message: AlarmMessage): boolean =>
  message.isSilenced === true && !message.isFromPerson && !message.escalates && isEvent(message)

const isSameReturn = (alarm: Alarm, latest: Alarm): boolean =>
  timerOf(latest) === timerOf(alarm) &&
  isWaiting(latest) &&
  latest.ack.from === 'any' &&
  latest.priority === alarm.priority &&
  textsOf(latest).every(([, digest]) => textsOf(alarm).some(([, shown]) => shown === digest))

const textsOf = ({ earlier, textSeq, seq, digest }: Alarm): Alarm['earlier'] => [
  ...earlier,
  [textSeq ?? seq, digest],
]

/** Above the limit, the first text stays, because it often names the cause. */
const limited = (texts: Alarm['earlier']): Alarm['earlier'] =>
  texts.toSpliced(1, Math.max(0, texts.length - alarmLimits.earlierTexts))

function faultOf(message: AlarmMessage, alarm?: Alarm): Fault {
  const { event, readings, latching = alarm?.fault?.latching } = message.fault ?? {}
  return {
    ...(event && { event }),
    ...(readings && { readings }),
    ...(latching && { latching }),
    ...(alarm && message.priority < alarm.priority && { loweredTo: message.priority }),
    ...membersAfter(alarm, message),
  }
}

/** The fields that a further report changes. A text stays visible until it is acknowledged, or a reading replaces it. */
function reported(alarm: Alarm, message: AlarmMessage, action: ReportAction): Partial<Alarm> {
  const { digest, position, alarmKey = null, fault } = message
  const isReplaced = fault?.readings && !alarm.ack.rollCall && remainingMembers(alarm, message).length === 0
  const isAcknowledged = alarm.taken !== null && (action !== 'count' || alarm.closed !== null)
  const kept = isAcknowledged ? [] : isReplaced ? alarm.earlier : textsOf(alarm)
  const texts = { digest, earlier: limited(kept.filter(([, each]) => each !== digest)) }
  // The key of its latest event keeps a summary under that event's silence.
  if (alarm.fault?.summary)
    return { ...texts, alarmKey, priority: Math.max(alarm.priority, message.priority) }
  return {
    ...texts,
    ...strictestTerms(alarm, message),
    ...(digest !== alarm.digest && { textSeq: position }),
    fault: faultOf(message, alarm),
  }
}
