/** Who may act on an alarm. A node checks this before it proposes or queues, and the state machine again. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import { heartbeatAlarmKey } from '@holdfast/api/contract/heartbeats'
import { msg } from '@holdfast/api/contract/node-text'
import { type OperationName, operations } from '@holdfast/api/contract/operations'
import { allowed } from '@holdfast/api/contract/policy'
import { admit, isManager, type Participant } from '../conversation.ts'
import { type Directory, type PersonRecord, readsNothing } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import type { Operation } from '../operations/codec.ts'
import { type Alarm, type AlarmSource, type Audience, isAnswerable, senderIdOf } from './alarm.ts'
import type { AlarmRows } from './alarm-rows.ts'

/** Every recipient may perform some of these, so they also apply to an alarm that precedes the user's history. */
const responses: ReadonlySet<OperationName> = new Set([
  'acknowledge',
  'clearAlarm',
  'handBackAlarm',
  'escalateAlarm',
  'markSafe',
])

export const isAlarmResponse = (name: OperationName): boolean => responses.has(name)

export const isAlarmOperation = (name: OperationName): boolean =>
  responses.has(name) || name === 'remind' || name === 'cancelAlarm' || name === 'reopenAlarm'

/** Checks an operation's channel permission. The alarm program reopens alarms without being a member, which a site could not arrange. */
export function admitParticipant(
  directory: Directory,
  { name, channelNo }: Operation,
  person: PersonRecord | undefined,
): Participant {
  const channel = directory.channelsByNo.get(channelNo)
  if (name !== 'reopenAlarm') return admit(operations[name].permission, channel, person)
  if (channel && person?.id === directory.settings.get('alarms.sender')) return { channel, person }
  throw new HoldfastError('forbidden', msg`Only the node itself may reopen an alarm.`)
}

export const canAnswer = (person: PersonRecord | undefined): boolean =>
  person?.kind === 'person' && person.status === 'active'

/** The members of a channel whom an alarm asks, as a test that does not list them. */
export function askedMembers(directory: Directory, channelNo: number): Pick<ReadonlySet<number>, 'has'> {
  const checksRole = coreSupports(directory, 'alarmLifecycle')
  const members = directory.channelsByNo.get(channelNo)?.members
  return {
    has(personNo) {
      const person = members?.has(personNo) ? directory.peopleByNo.get(personNo) : undefined
      return (
        person !== undefined &&
        canAnswer(person) &&
        (!checksRole || allowed('frame.acknowledge', person.role))
      )
    },
  }
}

export const audienceOf = (directory: Directory): Audience => ({
  members: (channelNo) =>
    [...(directory.channelsByNo.get(channelNo)?.members.keys() ?? [])]
      .filter(askedMembers(directory, channelNo).has)
      .sort((a, b) => a - b),
})

/** A recipient who has left the channel or is suspended cannot answer, but may still be in the building: a roll call keeps waiting. */
export const isAwaited = (
  { ack }: Pick<Alarm, 'ack'>,
  members: Pick<ReadonlySet<number>, 'has'>,
  personNo: number,
): boolean => ack.rollCall === true || members.has(personNo)

export const followsMembers = (directory: Directory, { ack, closed, state }: Alarm): boolean =>
  (closed === null || state === 'cleared') && ack.from === 'any' && coreSupports(directory, 'alarmLifecycle')

/** An unacknowledged alarm for anyone waits for the channel's current members. The others have a stored list. */
export const recipientsOf = (
  source: Pick<AlarmSource, 'recipients'>,
  directory: Directory,
  alarm: Alarm,
): readonly number[] =>
  followsMembers(directory, alarm)
    ? audienceOf(directory)
        .members(alarm.channelNo)
        .filter((no) => no !== alarm.senderNo)
    : source.recipients(alarm.id)

/** The alarm of the message that a user was shown. The core may have opened a new one for a message that a site had grouped. */
export function shownAlarm(source: Pick<AlarmRows, 'ofRef'>, target: Alarm, shown: unknown): Alarm {
  const alarm = typeof shown === 'string' ? source.ofRef({ from: senderIdOf(target), id: shown }) : undefined
  return alarm?.channelNo === target.channelNo ? alarm : target
}

export const alarmChanged = (): HoldfastError =>
  new HoldfastError('conflict', msg`This alarm has changed. Read its current text, and acknowledge it again.`)

/** A program that may only post must not see the text of other senders' alarms. */
export const canManageAlarm = (alarm: Pick<Alarm, 'senderNo'>, { channel, person }: Participant): boolean =>
  alarm.senderNo === person.no || (isManager(channel, person) && !readsNothing(person))

/** The node knows whether this fault is active, and raises it only once. A person who ended it would hide a dead sender. */
export const isHeartbeatAlarm = ({ settings }: Directory, alarm: Alarm): boolean =>
  alarm.alarmKey === heartbeatAlarmKey && settings.get(`heartbeat.${senderIdOf(alarm)}`) !== null

export const notAnAlarm = (seq: number): HoldfastError =>
  new HoldfastError(
    'not-found',
    seq > 0
      ? msg`Message ${seq} does not ask for acknowledgement.`
      : msg`This message does not ask for acknowledgement.`,
  )

/** @throws HoldfastError unless the user may perform this operation on the alarm */
export function admitAlarmOperation(
  source: Pick<AlarmSource, 'recipients'>,
  { name, clientId, data }: Pick<Operation, 'name' | 'clientId' | 'data'>,
  alarm: Alarm,
  by: Participant & { directory: Directory },
): void {
  if (by.person.status !== 'active') throw new HoldfastError('session-ended', msg`This account is suspended.`)
  if (name === 'acknowledge') {
    if (data?.answer === 'help') admitHelp(alarm)
    if (recipientsOf(source, by.directory, alarm).includes(by.person.no)) return
    throw new HoldfastError(
      'forbidden',
      alarm.senderNo === by.person.no
        ? msg`You cannot acknowledge your own alarm. Cancel it instead.`
        : msg`Only users who were in the channel when the alarm was sent can acknowledge it.`,
    )
  }
  if (name === 'reopenAlarm') return
  if (name === 'handBackAlarm' || name === 'escalateAlarm' || name === 'markSafe') {
    admitIntervention(name, alarm, by)
    return
  }
  if (name !== 'remind' && isHeartbeatAlarm(by.directory, alarm) && alarm.senderNo !== by.person.no)
    throw new HoldfastError(
      'conflict',
      msg`A heartbeat alarm ends when its source sends again. Acknowledge it, start maintenance, or remove the heartbeat.`,
    )
  if (name === 'clearAlarm') {
    if ((alarm.ack.from === 'all' && alarm.state !== 'taken') || alarm.escalates !== null)
      throw new HoldfastError(
        'bad-request',
        msg`An escalation or an alarm for everyone cannot be marked as cleared.`,
      )
    if (canAnswer(by.person) || canManageAlarm(alarm, by)) return
    throw new HoldfastError('forbidden', msg`A program may clear only its own alarms.`)
  }
  if (!canManageAlarm(alarm, by))
    throw new HoldfastError(
      'forbidden',
      name === 'remind'
        ? msg`Only its sender or a manager of the channel may send a reminder for an alarm.`
        : msg`Only its sender or a manager of the channel may cancel an alarm.`,
    )
  if (name === 'remind' && alarm.closed !== null && alarm.reminderId !== clientId)
    throw new HoldfastError('conflict', msg`This alarm is closed, so no reminder was sent.`)
}

function admitIntervention(
  name: 'handBackAlarm' | 'escalateAlarm' | 'markSafe',
  alarm: Alarm,
  by: Participant,
): void {
  if (name === 'markSafe' && !alarm.ack.rollCall)
    throw new HoldfastError('bad-request', msg`Only a roll call can mark a person as safe.`)
  if (name === 'handBackAlarm' && alarm.ack.from === 'all')
    throw new HoldfastError('bad-request', msg`An alarm for everyone cannot be handed back.`)
  if (alarm.escalatedHelp !== null)
    throw new HoldfastError('bad-request', msg`A request for help can only be acknowledged.`)
  if (canManageAlarm(alarm, by) || (alarm.ack.from === 'any' && canAnswer(by.person))) return
  throw new HoldfastError(
    'forbidden',
    msg`Only its sender or a manager of the channel may do that with this alarm.`,
  )
}

/** A request for help that would reach nobody must not look accepted. */
function admitHelp(alarm: Alarm): void {
  if (alarm.ack.from === 'any')
    throw new HoldfastError(
      'bad-request',
      msg`Only an alarm that waits for everyone accepts a request for help.`,
    )
  if (!isAnswerable(alarm))
    throw new HoldfastError(
      'conflict',
      msg`This alarm has ended, so nobody was called. To get help, raise a new alarm.`,
    )
}

/** @throws HoldfastError if a message claims to be an escalation step, and its sender is not the alarm program */
export function admitEscalation(directory: Directory, { data, personNo }: Operation): void {
  if (
    data?.escalates !== undefined &&
    directory.peopleByNo.get(personNo)?.id !== directory.settings.get('alarms.sender')
  )
    throw new HoldfastError('forbidden', msg`Only the node itself may post an escalation step.`)
}
