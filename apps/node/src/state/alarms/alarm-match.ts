/** Finds the alarm that a message is about, and the message's effect on it. The intake asks the same function before it drops a repeat. */
import type { Alarm, AlarmMessage, AlarmSource } from './alarm.ts'
import { alarmLimits, hasPaused, type ReportAction, reportAction } from './alarm-states.ts'
import { isNewToRollCall } from './roll-call.ts'

export interface Match {
  alarm: Alarm
  /** `note`: the message asks for nothing, and is only counted. `announce`: it joins a roll call and rings everyone, but the answers stay. */
  action: ReportAction | 'note' | 'announce'
}

export type MatchSource = Pick<AlarmSource, 'latestWithKey' | 'openWithDigest' | 'openCollector'>

export function matchOf(source: MatchSource, message: AlarmMessage): Match | undefined {
  const { ack, allClear, escalates, isFromPerson, isSilenced, at } = message
  if (allClear || escalates) return undefined
  const rollCall = ack?.rollCall && !isFromPerson && !isSilenced && source.openCollector(message, 'roll-call')
  if (rollCall) {
    if (rollCall.clearedAt !== null || hasPaused(rollCall, at)) return { alarm: rollCall, action: 'revise' }
    return { alarm: rollCall, action: isNewToRollCall(rollCall, message) ? 'announce' : 'count' }
  }
  const alarm = latestAbout(source, message)
  if (ack === undefined) return alarm?.closed === null ? { alarm, action: 'note' } : undefined
  const match = alarm && { alarm, action: reportAction(alarm, message) }
  const summary = alarm?.closed !== null && isForSummary(message) && source.openCollector(message, 'summary')
  // A full summary would drop texts, so another one continues it.
  const isFull = summary && !message.hasFormerRules && summary.earlier.length >= alarmLimits.earlierTexts
  return summary && !isFull ? { alarm: summary, action: 'revise' } : match
}

/** Without a key, the text identifies a program's fault. Each alarm that a person raises is a new one. */
function latestAbout(source: MatchSource, message: AlarmMessage): Alarm | undefined {
  const { alarmKey, digest, isFromPerson } = message
  if (alarmKey === undefined && isFromPerson) return undefined
  const alarm =
    alarmKey === undefined ? source.openWithDigest(message, digest) : source.latestWithKey(message, alarmKey)
  return alarm?.isMixed || alarm?.fault?.summary ? undefined : alarm
}

const isEvent = ({ alarmKey, fault }: AlarmMessage): boolean =>
  alarmKey === undefined || fault?.event === true

/**
 * No all-clear can tell whether an event is still active at the end of its source's maintenance, so 1 alarm lists them all. A shelved
 * event stays apart, or it would silence a summary that is ringing.
 */
export const isForSummary = (message: AlarmMessage): boolean =>
  message.isSilenced === true &&
  !message.isSilencedByKey &&
  !message.isFromPerson &&
  !message.escalates &&
  isEvent(message)
