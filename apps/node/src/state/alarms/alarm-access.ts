/** Who may act on an alarm. A node checks this before it proposes or queues, and the state machine again. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { type OperationName, operations } from '@holdfast/api/contract/operations'
import {
  type AlarmOperation,
  alarmRefusal,
  answersAlarms,
  managesAlarm,
} from '@holdfast/api/contract/permissions/alarms'
import { suspended } from '@holdfast/api/contract/permissions/messages'
import { demand, errorOf, type Refusal } from '@holdfast/api/contract/permissions/refusal'
import { dismissalRefusal, type SourceFacts } from '@holdfast/api/contract/permissions/sources'
import { allowed } from '@holdfast/api/contract/policy'
import { isAlertSender } from '../built-in-programs.ts'
import { admit, factsOf, type Participant } from '../conversation.ts'
import type { Directory, PersonRecord } from '../directory.ts'
import { silenceKeys } from '../heartbeat-addresses.ts'
import type { Operation } from '../operations/codec.ts'
import { type Alarm, type AlarmSource, type Audience, isAnswerable, senderIdOf } from './alarm.ts'
import type { AlarmRows } from './alarm-rows.ts'
import { stateOf } from './alarm-states.ts'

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
  { name, channelNo, queued }: Operation,
  person: PersonRecord | undefined,
): Participant {
  const channel = directory.channelsByNo.get(channelNo)
  // `admitTarget` decides, because an owner may delete a closed escalation in any channel.
  if (name === 'delete' && !queued && channel && person?.role === 'owner') return { channel, person }
  if (name !== 'reopenAlarm') return admit(operations[name].permission, channel, person)
  if (channel && person?.id === directory.settings.get('alarms.sender')) return { channel, person }
  throw new HoldfastError('forbidden', msg`Only the node itself may reopen an alarm.`)
}

export const canAnswer = (person: PersonRecord | undefined): boolean =>
  person !== undefined && answersAlarms(person)

/** The members of a channel whom an alarm asks, as a test that does not list them. */
export function askedMembers(directory: Directory, channelNo: number): Pick<ReadonlySet<number>, 'has'> {
  const members = directory.channelsByNo.get(channelNo)?.members
  return {
    has(personNo) {
      const person = members?.has(personNo) ? directory.peopleByNo.get(personNo) : undefined
      return person !== undefined && canAnswer(person) && allowed('frame.acknowledge', person.role)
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

export const followsMembers = ({ ack, closed, state }: Alarm): boolean =>
  (closed === null || state === 'cleared') && (ack.from === 'any' || ack.eachRole === true)

/** An unacknowledged alarm for anyone, or for each duty role, waits for the channel's current members. The others have a stored list. */
export const recipientsOf = (
  source: Pick<AlarmSource, 'recipients'>,
  directory: Directory,
  alarm: Alarm,
): readonly number[] =>
  followsMembers(alarm)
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

export const canManageAlarm = (alarm: Pick<Alarm, 'senderNo'>, { channel, person }: Participant): boolean =>
  managesAlarm(person, factsOf(channel, person), { isOwn: alarm.senderNo === person.no })

export function isHeartbeatAlarm(directory: Directory, alarm: Alarm): boolean {
  const sender = directory.people.get(senderIdOf(alarm))
  return sender !== undefined && silenceKeys(directory, sender).some((key) => key === alarm.alarmKey)
}

/** Marks an alarm whose fault the node itself observes, until that fault is over. */
export function observedSource(directory: Directory, alarm: Alarm): SourceFacts {
  // The test alarm of a delivery rule has no key, and no all-clear follows it.
  const isAlert = alarm.alarmKey !== null && isAlertSender(directory, senderIdOf(alarm))
  if (!isAlert && !isHeartbeatAlarm(directory, alarm)) return {}
  if (alarm.clearedAt !== null || stateOf(alarm) === 'ended') return {}
  return { source: isAlert ? 'alerts' : 'equipment' }
}

/** Deleting a message cancels its alarm. @throws HoldfastError if that would stop a source that the user does not control */
export function admitAlarmDeletion(
  directory: Directory,
  alarm: Alarm | undefined,
  person: PersonRecord,
): void {
  if (alarm !== undefined && alarm.senderNo !== person.no)
    demand(dismissalRefusal(person, observedSource(directory, alarm)))
}

/** The reason why the user may not perform an operation on the alarm, or null. */
export const operationRefusal = (
  operation: AlarmOperation,
  alarm: Alarm,
  { directory, channel, person }: Participant & { directory: Directory },
): Refusal | null =>
  alarmRefusal(operation, person, factsOf(channel, person), {
    isOwn: alarm.senderNo === person.no,
    isForEveryone: alarm.ack.from === 'all',
    isRollCall: alarm.ack.rollCall === true,
    isTaken: alarm.state === 'taken',
    isEscalation: alarm.escalates !== null,
    isHelpRequest: alarm.escalatedHelp !== null,
    isHeartbeat: isHeartbeatAlarm(directory, alarm),
    ...observedSource(directory, alarm),
  })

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
  if (by.person.status !== 'active') throw errorOf(suspended)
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
  demand(operationRefusal(name as AlarmOperation, alarm, by))
  if (name === 'remind' && alarm.closed !== null && alarm.reminderId !== clientId)
    throw new HoldfastError('conflict', msg`This alarm is closed, so no reminder was sent.`)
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
