/** What a report changes in the alarm that it opens or joins. */
import { type Alarm, type AlarmMessage, type Fault, isDelayed, strictestTerms } from './alarm.ts'
import type { Match } from './alarm-match.ts'
import { membersAfter, remainingMembers } from './alarm-members.ts'
import { alarmLimits, isReadingOf, isWorse, recurs, stateOf, textIdOf } from './alarm-states.ts'
import { joinedWith } from './roll-call.ts'

export const textsOf = ({ earlier, textSeq, seq, digest }: Alarm): Alarm['earlier'] => [
  ...earlier,
  [textSeq ?? seq, digest],
]

/** Above the limit, the first text stays, because it often names the cause. */
export const limited = (texts: Alarm['earlier']): Alarm['earlier'] =>
  texts.toSpliced(1, Math.max(0, texts.length - alarmLimits.earlierTexts))

/** The end of the alarm's delay after a report; undefined: it rings now. Further reports never postpone it. */
export function delayAfter(message: AlarmMessage, match: Match | undefined): number | undefined {
  const { at, fault, ack } = message
  if (ack === undefined || fault?.delayMs === undefined || fault.isOver) return undefined
  if (match === undefined) return at + fault.delayMs
  const { alarm, action } = match
  if (alarm.closed !== null && stateOf(alarm) !== 'taken') return at + fault.delayMs
  // The all-clear of a roll call's first fault must not end the others unheard.
  if (isWorse(alarm, message) || action === 'announce') return undefined
  if (action === 'open') return at + fault.delayMs
  const until = alarm.fault?.delayedUntil ?? 0
  return isDelayed(alarm, at) ? Math.min(until, at + fault.delayMs) : undefined
}

function otherTexts(message: AlarmMessage, alarm: Alarm | undefined): string[] {
  const { fault, hasFormerRules } = message
  if (alarm === undefined || hasFormerRules || fault?.ringAgainMs === undefined || fault.begins) return []
  if (alarm.clearedAt !== null || stateOf(alarm) === 'ended') return []
  const previous = isReadingOf(alarm, message) ? null : textIdOf(alarm)
  return [...(alarm.fault?.otherTexts ?? []), ...(previous === null ? [] : [previous])]
    .filter((each) => each !== textIdOf(message))
    .slice(-alarmLimits.otherTexts)
}

/** @param alarm the one that continues, if the report opens none */
function faultOf(message: AlarmMessage, match: Match | undefined, alarm: Alarm | undefined): Fault {
  const { ack, hasFormerRules, priority } = message
  const { event, readings, wording, latching = alarm?.fault?.latching } = message.fault ?? {}
  const severity = message.fault?.severity ?? alarm?.fault?.severity
  const [others, delayedUntil] = [otherTexts(message, match?.alarm), delayAfter(message, match)]
  const keepsAnswers = match?.action === 'count' || match?.action === 'announce'
  const roleAnswers = keepsAnswers ? alarm?.fault?.roleAnswers : undefined
  const isCollecting = ack?.rollCall && !message.isFromPerson && !hasFormerRules
  return {
    ...(event && { event }),
    ...(readings && { readings }),
    ...(latching && { latching }),
    ...(alarm && priority < alarm.priority && { loweredTo: priority }),
    ...membersAfter(alarm, message),
    ...(severity !== undefined && { severity }),
    ...(wording !== undefined && { wording }),
    ...(others.length > 0 && { otherTexts: others }),
    ...(delayedUntil !== undefined && { delayedUntil }),
    ...(roleAnswers && { roleAnswers }),
    ...(isCollecting && { joined: joinedWith(message, keepsAnswers ? alarm : undefined) }),
  }
}

/** The fault of a new alarm. @param match the previous alarm about it */
export const newFault = (message: AlarmMessage, match: Match | undefined): Fault =>
  faultOf(message, match, undefined)

/** The fields that a further report changes. A text stays visible until it is acknowledged, or a reading replaces it. */
export function reported(message: AlarmMessage, match: Match): Partial<Alarm> {
  const { alarm, action } = match
  const { digest, position, alarmKey = null } = message
  // Another text would ring again for those who have not answered.
  if (action === 'count' && alarm.closed === null && !message.hasFormerRules) {
    if (alarm.ack.rollCall && message.ack?.rollCall) return strictestTerms(alarm, message)
    if (recurs(alarm, message)) return {}
  }
  const isReplaced =
    isReadingOf(alarm, message) && !alarm.ack.rollCall && remainingMembers(alarm, message).length === 0
  const keepsAnswers = action === 'count' || action === 'announce'
  const isAcknowledged = alarm.taken !== null && (!keepsAnswers || alarm.closed !== null)
  const kept = isAcknowledged ? [] : isReplaced ? alarm.earlier : textsOf(alarm)
  const texts = { digest, earlier: limited(kept.filter(([, each]) => each !== digest)) }
  // The key of its latest event keeps a summary under that event's silence.
  if (alarm.fault?.summary) {
    const { priority, ack } = strictestTerms(alarm, message)
    const withinMs = message.hasFormerRules ? alarm.ack.withinMs : ack.withinMs
    return { ...texts, alarmKey, priority, ack: { withinMs, from: 'any' } }
  }
  return {
    ...texts,
    ...strictestTerms(alarm, message),
    ...(digest !== alarm.digest && { textSeq: position }),
    ...(action === 'announce' && { textSeq: position, reminders: alarm.reminders + 1 }),
    fault: faultOf(message, match, alarm),
  }
}
