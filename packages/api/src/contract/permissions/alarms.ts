/** Who may act on an alarm, and who may change a channel's alarm settings. */

import { msg, type NodeText } from '../node-text.ts'
import { unknownChannel } from './channels.ts'
import { isActive, isManager, managesChannel, type User, type UserChannel } from './facts.ts'
import { conflict, forbidden, type Refusal } from './refusal.ts'
import { dismissalRefusal, heartbeatRemedy, type SourceFacts } from './sources.ts'

export interface AlarmFacts extends SourceFacts {
  isOwn: boolean
  /** It waits for every recipient, not for any one. */
  isForEveryone: boolean
  isRollCall: boolean
  isTaken: boolean
  isEscalation: boolean
  isHelpRequest: boolean
  isHeartbeat: boolean
}

/** The operations on an alarm other than `acknowledge`, which depends on its recipients. */
export type AlarmOperation =
  'remind' | 'cancelAlarm' | 'clearAlarm' | 'handBackAlarm' | 'escalateAlarm' | 'markSafe'

const badRequest = (text: NodeText): Refusal => ({ code: 'bad-request', text })

export const answersAlarms = (user: User): boolean => user.kind !== 'service' && isActive(user)

/** A program that may only post must not see the text of other senders' alarms. */
export const managesAlarm = (user: User, channel: UserChannel, alarm: Pick<AlarmFacts, 'isOwn'>): boolean =>
  alarm.isOwn || (isManager(channel) && user.can?.includes('read') !== false)

export function alarmRefusal(
  operation: AlarmOperation,
  user: User,
  channel: UserChannel,
  alarm: AlarmFacts,
): Refusal | null {
  const manages = managesAlarm(user, channel, alarm)
  switch (operation) {
    case 'remind':
      return manages
        ? null
        : forbidden(msg`Only its sender or a manager of the channel may send a reminder for an alarm.`)
    case 'cancelAlarm':
      return (
        endingRefusal(user, alarm) ??
        (manages ? null : forbidden(msg`Only its sender or a manager of the channel may cancel an alarm.`))
      )
    case 'clearAlarm':
      return endingRefusal(user, alarm) ?? clearRefusal(alarm, manages || answersAlarms(user))
    default:
      return interventionRefusal(operation, alarm, manages || (!alarm.isForEveryone && answersAlarms(user)))
  }
}

/** The node raises this alarm only once, so a person who ended it would hide a dead sender. */
export const heartbeatRefusal = (alarm: Pick<AlarmFacts, 'isHeartbeat' | 'isOwn'>): Refusal | null =>
  alarm.isHeartbeat && !alarm.isOwn ? conflict(heartbeatRemedy) : null

/** Cancelling and clearing both end an alarm, whose fault the node may still observe. */
const endingRefusal = (user: User, alarm: AlarmFacts): Refusal | null =>
  heartbeatRefusal(alarm) ?? (alarm.isOwn ? null : dismissalRefusal(user, alarm))

function clearRefusal(alarm: AlarmFacts, isEntitled: boolean): Refusal | null {
  if ((alarm.isForEveryone && !alarm.isTaken) || alarm.isEscalation)
    return badRequest(msg`An escalation or an alarm for everyone cannot be marked as cleared.`)
  return isEntitled ? null : forbidden(msg`A program may clear only its own alarms.`)
}

function interventionRefusal(
  operation: AlarmOperation,
  alarm: AlarmFacts,
  isEntitled: boolean,
): Refusal | null {
  if (operation === 'markSafe' && !alarm.isRollCall)
    return badRequest(msg`Only a roll call can mark a person as safe.`)
  if (operation === 'handBackAlarm' && alarm.isForEveryone)
    return badRequest(msg`An alarm for everyone cannot be handed back.`)
  if (alarm.isHelpRequest) return badRequest(msg`A request for help can only be acknowledged.`)
  return isEntitled
    ? null
    : forbidden(msg`Only its sender or a manager of the channel may do that with this alarm.`)
}

/** A role that manages every channel suffices only for its members, because an escalation copies the text of an alarm. */
export function alarmSettingsRefusal(user: User, channel: UserChannel): Refusal | null {
  if (channel.myRole === undefined) return unknownChannel
  if (channel.kind === 'direct') return badRequest(msg`A direct conversation has no alarm settings.`)
  return managesChannel(user, channel)
    ? null
    : forbidden(msg`Only a manager of the channel may see or change its alarm settings.`)
}
