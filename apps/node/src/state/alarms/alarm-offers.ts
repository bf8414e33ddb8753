/** The actions that a user is offered on an alarm. The node accepts each of them; it omits some that it would accept to no effect. */

import type { AlarmAction, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { AlarmOperation } from '@holdfast/api/contract/permissions/alarms'
import { firstReadable, isMember, type Participant } from '../conversation.ts'
import type { Directory } from '../directory.ts'
import { matches, subjectOf } from '../duty/silences.ts'
import { type Alarm, type AlarmSource, dueStepOf, isAnswerable } from './alarm.ts'
import { operationRefusal } from './alarm-access.ts'
import {
  acceptsSightings,
  canBeHandedBack,
  canEscalate,
  mayHandBack,
  originalOf,
} from './alarm-operations.ts'
import { isWaiting, stateOf } from './alarm-states.ts'

/** An alarm that has ended is offered corrections for this long. They are accepted later too, because a page is not told of this time. */
const correctionMs = 3_600_000

export interface OfferContext {
  directory: Directory
  source: Pick<AlarmSource, 'get' | 'latestWithKey'>
  now: number
}

/** The user's other fields, and the alarm's text, which is empty once its message is deleted. */
type Facts = Pick<AlarmView, 'text' | 'mine' | 'canManage' | 'canClear' | 'shelveKey' | 'silencedUntil'> & {
  isOverdue: boolean
}

export function offeredActions(
  context: OfferContext,
  alarm: Alarm,
  personNo: number,
  facts: Facts,
): AlarmAction[] {
  const { directory, now } = context
  const { closed, ack, seq } = alarm
  const { mine } = facts
  const channel = directory.channelsByNo.get(alarm.channelNo)
  const person = directory.peopleByNo.get(personNo)
  if (!channel || !person || channel.archivedAt !== null) return []
  const may = (name: AlarmOperation) => operationRefusal(name, alarm, { directory, channel, person }) === null
  const actions: AlarmAction[] = []
  if (mine === 'waiting' && isWaiting(alarm)) actions.push('acknowledge')
  const isCurrent =
    stateOf(alarm) !== 'ended' || (facts.text !== '' && now - (closed?.at ?? 0) < correctionMs)
  if (!isCurrent) return facts.canClear ? ['clear'] : []
  if (mine !== null && ack.from === 'all' && isAnswerable(alarm)) actions.push('help')
  if (facts.canClear) actions.push('clear')
  if (may('handBackAlarm') && offersHandBack(context, alarm, { channel, person })) actions.push('handBack')
  if (may('escalateAlarm') && offersEscalation(context, alarm, facts)) actions.push('escalate')
  if (may('markSafe') && acceptsSightings(alarm)) actions.push('markSafe')
  if (facts.shelveKey !== undefined && closed?.reason !== 'cancelled' && isMember(channel, alarm.senderNo)) {
    const silences = directory.settings.get(`alarms.silences.${channel.id}`)
    const isSilenced = silences.some((each) => each.until > now && matches(each, subjectOf(alarm)))
    if (!isSilenced && facts.silencedUntil === undefined) actions.push('shelve')
  }
  if (closed === null && (seq === 0 || seq >= firstReadable(channel, personNo))) {
    if (may('remind') && facts.silencedUntil === undefined) actions.push('remind')
    if (may('cancelAlarm')) actions.push('cancel')
  }
  return actions
}

function offersHandBack({ source }: OfferContext, alarm: Alarm, by: Participant): boolean {
  const isSpent = alarm.escalates !== null && alarm.handedBack !== null
  const original = alarm.closed === null || isSpent ? undefined : originalOf(source, alarm)
  return original !== undefined && mayHandBack(original, by) && canBeHandedBack(source, original)
}

/** Before the deadline, escalating also rings those who are not on duty. After it, only a further step has an effect. */
function offersEscalation({ source, directory }: OfferContext, alarm: Alarm, facts: Facts): boolean {
  const isInvolved = facts.canManage || facts.mine !== null
  if (!isInvolved || alarm.closed !== null || facts.silencedUntil !== undefined) return false
  const original = originalOf(source, alarm)
  if (original === undefined || !canEscalate(original)) return false
  const channelId = directory.channelsByNo.get(original.channelNo)?.id
  const { steps, repeat } = directory.settings.get(`alarms.policy.${channelId}`)
  const dueStep = Math.max(dueStepOf(original), facts.isOverdue ? 1 : 0)
  return dueStep === 0 || (dueStep <= alarm.step && dueStep < steps.length * (1 + (repeat?.times ?? 0)))
}
