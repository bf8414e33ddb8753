/** The one decision on who sees which part of a timeline. */
import type { Alarm } from '../../../state/alarms/alarm.ts'
import { isWaiting } from '../../../state/alarms/alarm-states.ts'
import { accessTo, mayManage } from '../../../state/alarms/alarm-view.ts'
import type { Directory } from '../../../state/directory.ts'

export interface TimelineReader {
  directory: Directory
  personNo: number
  isRecipient(alarm: Alarm): boolean
}

/**
 * `own`: the events of the whole alarm and the reader's own. The answers to an alarm for everyone are only for its sender and
 * managers, as in the list of recipients.
 *
 * Nobody else reads the conversation in which a step reaches a person, so the original's managers see that escalation too.
 * @param original of an escalation
 */
export function timelineAccess(reader: TimelineReader, alarm: Alarm, original?: Alarm): 'all' | 'own' | null {
  const { directory, personNo } = reader
  if (accessTo(directory, alarm, personNo, () => isWaiting(alarm) && reader.isRecipient(alarm)) !== null)
    return alarm.ack.from === 'any' || mayManage(directory, alarm, personNo) ? 'all' : 'own'
  const isToPerson = directory.channelsByNo.get(alarm.channelNo)?.kind === 'direct'
  return original && isToPerson && mayManage(directory, original, personNo) ? 'all' : null
}
