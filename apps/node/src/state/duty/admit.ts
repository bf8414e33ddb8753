/** Who may hold a duty role or silence a source. A node checks this before it proposes or queues, and the state machine again. */

import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type { OperationName } from '@holdfast/api/contract/operations'
import { dutyReleaseRefusal } from '@holdfast/api/contract/permissions/duty'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { allowed } from '@holdfast/api/contract/policy'
import { managesAlarms } from '../alarm-policy.ts'
import { canAnswer } from '../alarms/alarm-access.ts'
import { factsOf, isMember, type Participant } from '../conversation.ts'
import type { Directory, PersonRecord } from '../directory.ts'
import type { Operation } from '../operations/codec.ts'
import { type DutyRole, handleOf } from './roles.ts'
import { isShelving, mayShelve, type Silence, type SilenceFields, sourceSilenceRefusal } from './silences.ts'

export const isDutyOperation = (name: OperationName): boolean => name === 'takeDuty' || name === 'releaseDuty'
export const isSilenceOperation = (name: OperationName): boolean =>
  name === 'silence' || name === 'endSilence'

/** The stored roles with these IDs, by default all. Removed ones are skipped. */
export const storedRoles = (
  { settings }: Directory,
  ids: readonly string[] = settings.get('duty.roles'),
): DutyRole[] => ids.flatMap((id) => settings.get(`duty.role.${id}`) ?? [])

/** @param reference an ID, a name or a handle */
export function demandRole(directory: Directory, reference: string): DutyRole {
  const handle = handleOf(reference)
  const role = storedRoles(directory).find((each) => each.id === reference || each.handle === handle)
  if (role === undefined) throw new HoldfastError('not-found', msg`There is no duty role "${reference}".`)
  return role
}

/** An edge node knows the members only of the channels that it replicates. */
export function canHold(directory: Directory, role: DutyRole, person: PersonRecord | undefined): boolean {
  if (person === undefined || !canAnswer(person) || !allowed('frame.acknowledge', person.role)) return false
  const channel = directory.channels.get(role.channel)
  return channel === undefined || (channel.archivedAt === null && isMember(channel, person.no))
}

/** @throws HoldfastError unless the user may take or release the role */
export function admitDutyOperation(
  directory: Directory,
  { name, data }: Operation,
  { channel, person }: Participant,
): DutyRole {
  const role = directory.settings.get(`duty.role.${data?.role}`)
  if (role?.channel !== channel.id)
    throw new HoldfastError('not-found', msg`This channel has no such duty role.`)
  if (name === 'takeDuty' && !canHold(directory, role, person))
    throw new HoldfastError('forbidden', msg`Only a person who can acknowledge alarms can take a duty role.`)
  demand(dutyReleaseRefusal(person, factsOf(channel, person), String(data?.holder ?? person.id)))
  return role
}

/** @throws HoldfastError unless the user may start or end the silence */
export function admitSilenceOperation(
  directory: Directory,
  operation: Operation,
  { channel, person }: Participant,
  now: number,
): void {
  if (!managesAlarms(channel, person)) admitShelving(directory, operation, { channel, person }, now)
  const { name, data } = operation
  if (name === 'endSilence') return
  const { source = null, key = null } = data as SilenceFields
  if (source === null && key === null)
    throw new HoldfastError('bad-request', msg`Name a source or an alarm key.`)
  const sender = directory.people.get(source ?? '')
  if (source !== null && (sender === undefined || sender.kind === 'person' || !isMember(channel, sender.no)))
    throw new HoldfastError('bad-request', msg`The source must be a program or equipment in this channel.`)
  if (source !== null && source === directory.settings.get('alarms.sender'))
    throw new HoldfastError(
      'bad-request',
      msg`Escalations cannot be put in maintenance. Start maintenance for the source of the original alarm.`,
    )
  if (source !== null) demand(sourceSilenceRefusal(directory, person, source))
  const others = directory.settings
    .get(`alarms.silences.${channel.id}`)
    .filter((each) => each.until > now && (each.source !== source || each.key !== key))
  if (others.length >= silenceLimits.perChannel)
    throw new HoldfastError(
      'too-many',
      msg`A channel can have ${silenceLimits.perChannel} maintenance periods and shelved faults; end one first.`,
    )
}

/** A member may shelve a fault, but must not end or replace a manager's longer silence. */
function admitShelving(directory: Directory, { name, data }: Operation, by: Participant, now: number): void {
  const fields = data as SilenceFields
  const isAffected = ({ id, source, key }: Silence) =>
    name === 'endSilence' ? id === data?.silence : source === (fields.source ?? null) && key === fields.key
  const isMaintenance =
    (name === 'silence' && !isShelving(fields)) ||
    directory.settings
      .get(`alarms.silences.${by.channel.id}`)
      .some((each) => each.until > now && !each.shelved && isAffected(each))
  if (isMaintenance)
    throw new HoldfastError('forbidden', msg`Only a manager of the channel may start or end maintenance.`)
  if (!mayShelve(directory, by))
    throw new HoldfastError('forbidden', msg`In this channel, only a manager may shelve an alarm.`)
}
