/** Who may act on an alarm. A node checks this before it proposes or queues, and the state machine again. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { OperationName } from '@holdfast/api/contract/operations'
import { isManager, type Participant } from '../conversation.ts'
import { type Directory, type PersonRecord, readsNothing } from '../directory.ts'
import type { Operation } from '../operations/codec.ts'
import type { Alarm, AlarmSource } from './alarm.ts'
import type { Audience } from './alarm-rules.ts'

export const isAlarmOperation = (name: OperationName): boolean =>
  name === 'acknowledge' || name === 'remind' || name === 'cancelAlarm'

export const canAnswer = (person: PersonRecord | undefined): boolean =>
  person?.kind === 'person' && person.status === 'active'

export const audienceOf = (directory: Directory): Audience => ({
  members: (channelNo) =>
    [...(directory.channelsByNo.get(channelNo)?.members.keys() ?? [])]
      .filter((no) => canAnswer(directory.peopleByNo.get(no)))
      .sort((a, b) => a - b),
})

/** A program that may only post must not see the text of other senders' alarms. */
export const canManageAlarm = (alarm: Pick<Alarm, 'senderNo'>, { channel, person }: Participant): boolean =>
  alarm.senderNo === person.no || (isManager(channel, person) && !readsNothing(person))

export const notAnAlarm = (seq: number): HoldfastError =>
  new HoldfastError(
    'not-found',
    `${seq > 0 ? `Message ${seq}` : 'This message'} does not ask for acknowledgement.`,
  )

/** @throws HoldfastError unless the user may perform this operation on the alarm */
export function admitAlarmOperation(
  source: Pick<AlarmSource, 'recipients'>,
  { name, clientId }: Pick<Operation, 'name' | 'clientId'>,
  alarm: Alarm,
  by: Participant,
): void {
  if (by.person.status !== 'active') throw new HoldfastError('session-ended', 'This account is suspended.')
  if (name === 'acknowledge') {
    if (source.recipients(alarm.id).includes(by.person.no)) return
    throw new HoldfastError(
      'forbidden',
      alarm.senderNo === by.person.no
        ? 'You cannot acknowledge your own alarm. Cancel it instead.'
        : 'Only users who were in the channel when the alarm was sent can acknowledge it.',
    )
  }
  if (!canManageAlarm(alarm, by))
    throw new HoldfastError(
      'forbidden',
      `Only its sender or a manager of the channel may ${name === 'remind' ? 'send a reminder for' : 'cancel'} an alarm.`,
    )
  if (name === 'remind' && alarm.closed !== null && alarm.reminderId !== clientId)
    throw new HoldfastError('conflict', 'This alarm is closed, so no reminder was sent.')
}

/** @throws HoldfastError if a message claims to be an escalation step, and its sender is not the alarm program */
export function admitEscalation(directory: Directory, { data, personNo }: Operation): void {
  if (
    data?.escalates !== undefined &&
    directory.peopleByNo.get(personNo)?.id !== directory.settings.get('alarms.sender')
  )
    throw new HoldfastError('forbidden', 'Only the node itself may post an escalation step.')
}
