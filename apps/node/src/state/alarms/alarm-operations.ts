/**
 * Applies the operations on an alarm other than `acknowledge`, in the state machine and on a site's overlay. The conditions here
 * depend on the alarm's state, which a site knows only with its queue. alarm-access.ts has those that a node checks beforehand.
 */

import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg, type NodeText, personValue } from '@holdfast/api/contract/node-text'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import type { Participant } from '../conversation.ts'
import type { Directory } from '../directory.ts'
import type { Operation } from '../operations/codec.ts'
import { type Alarm, type AlarmSource, covers, dueStepOf, isAnswerable, revisionOf } from './alarm.ts'
import { canAnswer, canManageAlarm } from './alarm-access.ts'
import { ringsOnce } from './alarm-states.ts'
import type { OperatorActions } from './operator-actions.ts'

export interface OperationContext extends Participant {
  source: AlarmSource
  rules: OperatorActions
  directory: Directory
  at: number
  /** Name of the edge node that forwarded the operation. */
  site: string | null
}

type Fields<Name> = Partial<Extract<OperationFrame, { t: Name }>>

const conflict = (message: NodeText) => new HoldfastError('conflict', message)

/**
 * @returns false if the operation changes nothing, as when it is a retry
 * @throws HoldfastError before any change
 */
export function performOnAlarm(operation: Operation, alarm: Alarm, context: OperationContext): boolean {
  const { name, clientId } = operation
  const { rules, at, person } = context
  if (name === 'remind') return rules.remind(alarm.id, clientId)
  if (name === 'reopenAlarm') return rules.reopen(alarm.id, clientId, at)
  if (name === 'cancelAlarm') return rules.close(alarm.id, 'cancelled', at, person.no)
  if (name === 'clearAlarm') {
    const isNew = rules.markCleared(alarm.id, at, person.no)
    if (isNew || alarm.closed !== null) return isNew
    throw conflict(msg`Acknowledge this alarm before you mark it as cleared.`)
  }
  const perform = name === 'handBackAlarm' ? handBack : name === 'escalateAlarm' ? escalate : markSafe
  return perform(operation, alarm, context)
}

/** Handing back or escalating an escalation acts on its original. Undefined: this edge node does not replicate that. */
export const originalOf = (source: Pick<AlarmSource, 'get'>, alarm: Alarm): Alarm | undefined =>
  alarm.escalates === null ? alarm : source.get(alarm.escalates)

/** An alarm for anyone that is acknowledged, and neither over nor replaced. An event has then ended, but can still be handed back. */
export const canBeHandedBack = (source: Pick<AlarmSource, 'latestWithKey'>, alarm: Alarm): boolean =>
  alarm.ack.from === 'any' &&
  alarm.closed !== null &&
  isAnswerable(alarm) &&
  !alarm.fault?.summary &&
  (alarm.alarmKey === null || source.latestWithKey(alarm, alarm.alarmKey)?.id === alarm.id) &&
  (alarm.alarmKey === null || alarm.fault?.event === true || alarm.state !== 'ended')

/** A manager of an escalation's channel has no say in the original's. */
export const mayHandBack = (alarm: Alarm, by: Participant): boolean =>
  alarm.taken?.personNo === by.person.no ||
  (alarm.channelNo === by.channel.no && canAnswer(by.person) && canManageAlarm(alarm, by))

export const canEscalate = (alarm: Alarm): boolean =>
  alarm.closed === null && !ringsOnce(alarm) && !alarm.isEscalationTaken

/** A roll call that everyone has answered can still be corrected. */
export const acceptsSightings = ({ ack, closed }: Alarm): boolean =>
  ack.rollCall === true && (closed === null || closed.reason === 'acknowledged')

type Perform = (operation: Operation, alarm: Alarm, context: OperationContext) => boolean

const handBack: Perform = ({ clientId }, target, context) => {
  const { source, rules, directory, person, at } = context
  const alarm = originalOf(source, target)
  if (alarm === undefined || alarm.closed === null || alarm.handedBack?.id === clientId) return false
  if (!canBeHandedBack(source, alarm) || directory.channelsByNo.get(alarm.channelNo)?.archivedAt !== null)
    throw conflict(msg`This alarm has ended, so it cannot be handed back.`)
  if (!mayHandBack(alarm, context))
    throw new HoldfastError(
      'forbidden',
      msg`Only the person who took an alarm, its sender or a manager of the channel may hand it back.`,
    )
  rules.handBack(alarm, { id: clientId, personNo: person.no, at })
  return true
}

const escalate: Perform = ({ clientId, data }, target, { source, rules, person, at }) => {
  const alarm = originalOf(source, target)
  if (alarm === undefined || alarm.escalatedEarly?.id === clientId) return false
  if (!canEscalate(alarm) || target.closed !== null)
    throw conflict(msg`This alarm is no longer ringing, so it was not escalated.`)
  // People who saw the same step ask for the same next one, also on both sides of an outage.
  const { step: seen = target.step } = (data ?? {}) as Fields<'escalateAlarm'>
  if (seen < dueStepOf(alarm)) return false
  rules.escalate(alarm, { id: clientId, personNo: person.no, at, step: dueStepOf(alarm) + 1 })
  return true
}

const markSafe: Perform = ({ data }, alarm, { source, rules, directory, person: leader, at, site }) => {
  const { person: personId = '', remove, endsHelp, shown = revisionOf(alarm) } = data as Fields<'markSafe'>
  const person = directory.people.get(personId)
  if (person === undefined || !source.recipients(alarm.id).includes(person.no))
    throw new HoldfastError('not-found', msg`This roll call does not ask that person.`)
  if (!covers(source, alarm, shown))
    throw conflict(msg`This roll call has asked everyone again. Check the person again.`)
  const sighting = alarm.seenSafe.find(({ personNo }) => personNo === person.no)
  const help = alarm.help.find(({ personNo }) => personNo === person.no)
  const isSafe = help === undefined && source.hasAcknowledged(alarm.id, person.no)
  if (remove ? sighting === undefined : isSafe) return false
  if (!acceptsSightings(alarm) || directory.channelsByNo.get(alarm.channelNo)?.archivedAt !== null)
    throw conflict(msg`This roll call has ended.`)
  if (help !== undefined && (!endsHelp || help.at > at))
    throw conflict(msg`${personValue(person)} has asked for help, and was not marked as safe.`)
  if (sighting !== undefined) rules.unmarkSafe(alarm, sighting, at)
  else rules.markSafe(alarm, { personNo: person.no, by: leader.no, at }, site)
  return true
}
